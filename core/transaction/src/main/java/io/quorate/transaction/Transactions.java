package io.quorate.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.optimistic.RequestFailure;
import io.quorate.optimistic.Store;
import io.quorate.optimistic.TransactionLoop;
import io.quorate.optimistic.Workspace;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import org.apiguardian.api.API;

/// Runs transactions for programs that embed a node, and repeats them if they conflict with others.
/// Blocks, so it must not be used on the node's thread; virtual threads will do.
@API(status = STABLE)
public final class Transactions {
  /// An aborted transaction begins again for this long.
  private static final Duration RETRY_MAX = Duration.ofSeconds(15);

  private final Store store;

  @API(status = INTERNAL)
  public Transactions(Coordinator coordinator, Participants keyspaces) {
    this.store = new LocalStore(coordinator, keyspaces);
  }

  /// What a transaction does. It may run several times; only the last time takes effect. The values
  /// that it reads may be of different moments. Then it runs again, whatever it returns or throws.
  @FunctionalInterface
  public interface Body<A> {
    A run(Attempt attempt);
  }

  /// Runs a transaction until it is committed, for some seconds. If it has read many keys and one
  /// of them has changed, or has conflicted with others several times, the next attempt reserves
  /// what it accesses ([Coordinator#readAgain]): others that write it wait for three seconds at
  /// most. A body that takes longer can starve.
  ///
  /// If a read fails, the attempt fails, too, even if the body ignores the exception. What the body
  /// throws reaches the caller only if all values that it had read were valid at one moment.
  ///
  /// @return what the body returned the last time
  /// @throws TransactionFailedException if it was not committed, or the outcome is unknown
  public <A> A run(Body<A> body) {
    try {
      return loop().run(workspace -> body.run(new Attempt(workspace)));
    } catch (RequestFailure e) {
      throw exception(e);
    }
  }

  /// Runs a transaction that takes effect at most once, however often this is called with the same
  /// key, also on other nodes. So a program that does not know an outcome calls this again.
  ///
  /// The transaction also stores its result under the key. If the key exists, its value is the
  /// result, and the body does not run. Delete the key when nobody will repeat the transaction.
  ///
  /// @param keyspace holds the key
  /// @param key identifies what the transaction does, such as one transfer of money
  /// @throws TransactionFailedException if the outcome is still unknown after some seconds, or this
  ///   call has had no effect; an earlier one may have had
  public Bytes runOnce(String keyspace, Bytes key, Body<Bytes> body) {
    try {
      return loop().runOnce(keyspace, key, workspace -> body.run(new Attempt(workspace)));
    } catch (RequestFailure e) {
      throw exception(e);
    }
  }

  private static RuntimeException exception(RequestFailure failure) {
    return switch (failure.kind()) {
      case CONFLICT, UNAVAILABLE ->
          Thread.currentThread().isInterrupted()
              ? new IllegalStateException("interrupted", failure.exception())
              : failure.exception();
      case REFUSED, UNKNOWN -> failure.exception();
    };
  }

  private TransactionLoop loop() {
    return new TransactionLoop(
        () -> store, Retry.Clock.SYSTEM, System.nanoTime() + RETRY_MAX.toNanos());
  }

  /// One attempt: what it has read, and what it is going to write.
  @SuppressWarnings("ClassCanBeStatic") // released as an inner class
  public final class Attempt {
    private final Workspace workspace;

    private Attempt(Workspace workspace) {
      this.workspace = workspace;
    }

    /// The value of a key, as this transaction sees it.
    public Optional<Bytes> get(String keyspace, Bytes key) {
      return workspace.get(keyspace, key);
    }

    /// The keys from `key` up to, but without, `end`, and their values, as this transaction sees
    /// them. The transaction also conflicts with those that add a key to the range.
    ///
    /// @param end as in etcd: empty for `key` alone, one zero byte for all keys from `key` on
    /// @throws IllegalArgumentException if these are more than a thousand
    public SortedMap<Bytes, Bytes> range(String keyspace, Bytes key, Bytes end) {
      return workspace.range(keyspace, key, end);
    }

    public void put(String keyspace, Bytes key, Bytes value) {
      workspace.put(keyspace, key, value);
    }

    public void delete(String keyspace, Bytes key) {
      workspace.delete(keyspace, key);
    }
  }
}
