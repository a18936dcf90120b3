package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.callback.CallerFuture;
import io.quorate.client.wire.ProtoBytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for the first place among the clients that want the same lock, or want to be elected.
///
/// Each client has the key `NAME/LEASE`. The one whose key was created first holds the lock. The
/// others wait, each for the deletion of the key before its own. `etcdctl` and the services `Lock`
/// and `Election` use the same keys, so all of them exclude each other.
///
/// These services delete the key of a waiting client when its connection breaks; etcd does so even
/// if a repeated call has acquired the lock. Here, a client keeps its place until its lease ends,
/// and all requests can be repeated: nobody else uses the lease.
///
/// @param <L> what the client gets
final class LockQueue<L extends Lock> {
  private static final Logger LOG = LoggerFactory.getLogger(LockQueue.class);

  /// What the cluster gets beyond the time of a bounded wait. Without it, a short wait could
  /// neither acquire a free lock nor see that the client has left the queue.
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final UnaryCalls calls;
  private final QueueKeys keys;
  private final ForeignKeyWarnings warnings;
  private final ByteString key;
  private final TxnRequest enter;
  private final Function<Lock.Place, L> lock;
  private final Lease lease;
  private final CompletableFuture<L> acquired;
  private final CompletableFuture<Void> waits;

  private LockQueue(
      UnaryCalls calls,
      ForeignKeyWarnings warnings,
      Bytes name,
      Bytes value,
      Lease lease,
      Function<Lock.Place, L> lock,
      Attempt<L> attempt) {
    this.calls = calls;
    this.keys = new QueueKeys(name);
    this.warnings = warnings;
    this.key = keys.of(lease.id());
    this.lock = lock;
    this.lease = lease;
    this.acquired = attempt.acquired;
    this.waits = attempt.waits;
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(key)
            .setValue(ProtoBytes.of(value))
            .setLease(lease.id())
            .build();
    RequestOp own =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
    RequestOp holder = RequestOp.newBuilder().setRequestRange(keys.oldest()).build();
    this.enter =
        TxnRequest.newBuilder()
            .addCompare(isCreated(key, 0))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .addSuccess(own)
            .addSuccess(holder)
            .addFailure(own)
            .addFailure(holder)
            .build();
  }

  /// Enters the queue.
  ///
  /// @param lease a new one
  /// @param value of the client's key
  /// @param lock creates the result
  static <L extends Lock> Attempt<L> acquire(
      UnaryCalls calls,
      ForeignKeyWarnings warnings,
      CompletableFuture<Lease> lease,
      Bytes name,
      Bytes value,
      Function<Lock.Place, L> lock) {
    Attempt<L> attempt = new Attempt<>(calls, lease);
    var unused =
        lease
            .thenAccept(granted ->
                new LockQueue<>(calls, warnings, name, value, granted, lock, attempt).begin())
            .whenComplete((nothing, error) -> {
              if (error != null) {
                attempt.acquired.completeExceptionally(error.getCause());
              }
            });
    return attempt;
  }

  /// The ways to wait for the first place.
  static final class Attempt<L extends Lock> {
    private final UnaryCalls calls;
    private final CompletableFuture<Lease> lease;

    /// Fails with an [EtcdException]. If it is cancelled, the client leaves the queue.
    private final CompletableFuture<L> acquired = new CompletableFuture<>();

    /// Ends when the client knows that another one is before it.
    private final CompletableFuture<Void> waits = new CompletableFuture<>();

    /// Ends when the caller does not wait for the cluster any more, not even to leave the queue.
    private final CompletableFuture<Void> overdue = new CompletableFuture<>();

    private Attempt(UnaryCalls calls, CompletableFuture<Lease> lease) {
      this.calls = calls;
      this.lease = lease;
    }

    CompletableFuture<L> future() {
      return CallerFuture.of(
          calls.environment().callbackThreads(),
          acquired,
          lock -> {
            var unused = lock.closeAsync();
          });
    }

    /// If this throws, the client has left the queue. Otherwise its key could stay until the lease
    /// ends, because the program may close the client next.
    L await() throws InterruptedException {
      try {
        return calls.awaitInterruptibly(acquired);
      } catch (InterruptedException | EtcdException | CancellationException e) {
        leave();
        throw e;
      }
    }

    /// As [#await()], whether or not the thread is interrupted.
    L join() {
      try {
        return calls.await(acquired);
      } catch (EtcdException | CancellationException e) {
        leave();
        throw e;
      }
    }

    /// As [#join]; empty if another client is before this one.
    Optional<L> joinIfFree() {
      var unused = waits.thenRun(this::cancel);
      try {
        return Optional.of(join());
      } catch (CancellationException e) {
        return Optional.empty();
      }
    }

    /// Gives up, unless the client has the first place already.
    void cancel() {
      acquired.cancel(false);
    }

    private void leave() {
      if (lease.isDone() && !lease.isCompletedExceptionally()) { // before, there is no key
        calls.environment().join(CompletableFuture.anyOf(lease.join().revoke(), overdue));
      }
    }

    /// As [#await()]; empty if another client is before this one after that time.
    Optional<L> await(Duration wait) throws InterruptedException {
      CompletableFuture<Void> timer =
          calls
              .environment()
              .after(
                  wait,
                  Runnable::run,
                  () -> {
                    var unused = waits.thenRun(this::cancel);
                  });
      try {
        return Optional.of(await());
      } catch (CancellationException e) {
        return Optional.empty();
      } finally {
        timer.cancel(false);
      }
    }

    /// As [#await(Duration)], but also empty if the cluster has not answered shortly after that
    /// time. The client then leaves the queue in the background.
    Optional<L> awaitAtMost(Duration wait) throws InterruptedException {
      Duration limit = GRACE.plusNanos(Math.min(wait.toNanos(), Long.MAX_VALUE / 2));
      CompletableFuture<Void> timer =
          calls
              .environment()
              .after(
                  limit,
                  Runnable::run,
                  () -> {
                    cancel();
                    overdue.complete(null);
                  });
      try {
        Optional<L> lock = await(wait);
        if (lock.isEmpty() && !waits.isDone()) {
          LOG.warn(
              "tryLock gave up: no response from the cluster within {}", Failure.seconds(limit));
        }
        return lock;
      } finally {
        timer.cancel(false);
      }
    }
  }

  /// Whether a key exists since this revision; whether it does not exist for 0.
  static Compare isCreated(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private void begin() {
    var unusedRelease =
        acquired.whenComplete((held, error) -> {
          if (error != null) {
            var unused = lease.closeAsync();
          }
        });
    var unusedLoss =
        lease
            .loss()
            .thenRun(() ->
                acquired.completeExceptionally(
                    calls.failure(
                        "DEADLINE_EXCEEDED", "the lease ended while waiting for the lock")));
    enter(0);
  }

  /// Takes a place, unless the client has one.
  ///
  /// @param firstCreated a revision before which no key of the queue was created
  private void enter(long firstCreated) {
    send(
        () -> calls.read(KVGrpc.getTxnMethod(), enter, Function.identity()),
        response -> {
          int last = response.getResponsesCount() - 1;
          KeyValue own = found(response, last - 1);
          KeyValue oldest = found(response, last);
          if (own.key().equals(oldest.key()) || own.createRevision() == firstCreated) {
            Lock.Place place = new Lock.Place(calls, lease, key, own.createRevision());
            acquired.complete(lock.apply(place));
            HeldKey.follow(place);
          } else {
            notice(oldest);
            awaitTurn(own.createRevision());
          }
        });
  }

  private static KeyValue found(TxnResponse response, int index) {
    return KeyValue.of(response.getResponses(index).getResponseRange().getKvs(0));
  }

  private void notice(KeyValue older) {
    warnings.check(keys, older);
    if (keys.isQueued(older)) {
      waits.complete(null);
    }
  }

  private void awaitTurn(long created) {
    send(
        () -> keys.before(calls, created),
        match ->
            match
                .key()
                .ifPresentOrElse(
                    next -> awaitDeletion(next, match.revision()), () -> enter(created)));
  }

  private void awaitDeletion(KeyValue next, long readAt) {
    notice(next);
    send(() -> KeyDeletion.await(calls, next.key(), readAt + 1, acquired), deleted -> enter(0));
  }

  /// Repeats a request until it succeeds, the client gives up, or its lease ends.
  private <T> void send(Supplier<CompletableFuture<T>> request, Consumer<T> next) {
    var unused =
        calls
            .<Void>retryWhile(
                () -> !acquired.isDone(),
                () ->
                    acquired.isDone()
                        ? CompletableFuture.completedFuture(null)
                        : request.get().thenAccept(next))
            .whenComplete((nothing, error) -> {
              if (error != null) {
                acquired.completeExceptionally(error.getCause());
              }
            });
  }
}
