package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.callback.CallerFuture;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Tells who leads an election, at first and after each change. Leaders that were replaced before
/// the caller has asked are left out.
///
/// For one caller at a time.
@API(status = STABLE)
public final class LeaderWatch implements AutoCloseable {
  private final UnaryCalls calls;
  private final Bytes election;

  private volatile Watch changes;

  /// The watch may have ended, for example because the keyspace was dropped. The next call replaces
  /// it.
  private volatile boolean hasFailed;

  private volatile boolean isClosed;

  /// What the caller was told last; null at first.
  @SuppressWarnings("NullableOptional") // an empty one means that there is no leader
  private volatile @Nullable Optional<KeyValue> known;

  private LeaderWatch(UnaryCalls calls, Bytes election, Watch changes) {
    this.calls = calls;
    this.election = election;
    this.changes = changes;
  }

  static CompletableFuture<LeaderWatch> start(UnaryCalls calls, Bytes election) {
    return watch(calls, election).thenApply(changes -> new LeaderWatch(calls, election, changes));
  }

  private static CompletableFuture<Watch> watch(UnaryCalls calls, Bytes election) {
    return Watch.start(calls, new QueueKeys(election).all(), WatchOptions.DEFAULT);
  }

  /// Waits until there is another leader than at the last call, another value that it has
  /// proclaimed, or no leader.
  ///
  /// @return as [EtcdClient#leader]
  /// @throws EtcdException if no node can be reached; the next call tries again. Also if this
  ///   object is closed
  public Optional<KeyValue> next() throws InterruptedException {
    return calls.awaitInterruptibly(new Call(new CompletableFuture<>()).begin());
  }

  /// As [#next]; the future fails with an [EtcdException]. If it is cancelled, or has timed out,
  /// the next call returns what it would have returned.
  public CompletableFuture<Optional<KeyValue>> nextAsync() {
    return new Call(new CallerFuture<>(calls.environment().callbackThreads())).begin();
  }

  /// One call of [#nextAsync], which reads the leader again after each change.
  private final class Call {
    private final CompletableFuture<Optional<KeyValue>> caller;

    /// What the caller waits for at present.
    private volatile CompletableFuture<?> step;

    Call(CompletableFuture<Optional<KeyValue>> caller) {
      this.caller = caller;
      this.step = caller;
    }

    CompletableFuture<Optional<KeyValue>> begin() {
      var unused = caller.whenComplete((result, error) -> step.cancel(false));
      if (hasFailed && !isClosed) {
        then(watch(calls, election), this::replace);
      } else {
        read();
      }
      return caller;
    }

    private void replace(Watch next) {
      changes.close();
      changes = next;
      hasFailed = false;
      if (isClosed) {
        next.close();
      }
      read();
    }

    private void read() {
      then(
          new QueueKeys(election).holder(calls),
          found -> {
            Optional<KeyValue> before = known;
            if (found.equals(before)) {
              then(changes.next(new CompletableFuture<>()), changed -> read());
            } else {
              known = found;
              if (!caller.complete(found)) {
                known = before;
              }
            }
          });
    }

    private <T> void then(CompletableFuture<T> next, Consumer<T> action) {
      step = next;
      if (caller.isDone()) {
        next.cancel(false);
      }
      var unused =
          next.thenAccept(action)
              .whenComplete((nothing, error) -> {
                if (error != null && caller.completeExceptionally(error.getCause())) {
                  hasFailed = true;
                }
              });
    }
  }

  @Override
  public void close() {
    isClosed = true;
    changes.close();
  }
}
