package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.callback.CallerFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;

/// A lease of this client. Keys that were put with it exist until it ends. The client renews it in
/// the background as long as the lease is open.
///
/// The client computes the end from the moment at which it sent the last successful renewal. So a
/// lease that [#isAlive] here is alive in the cluster, however long this process was paused. It is
/// lost if no renewal succeeds in time, or if someone else revokes it. A lost lease stays lost.
///
/// Thread-safe.
@API(status = STABLE)
public final class Lease implements AutoCloseable {
  private final LeaseKeeper keeper;
  private final long id;
  private final CompletableFuture<Void> lost = new CompletableFuture<>();

  /// Ends when the answer to the revocation has arrived, or the lease is lost.
  private final CompletableFuture<Void> gone = new CompletableFuture<>();

  private volatile boolean ended;
  private volatile Duration ttl;
  private volatile long endNanos;

  // Used in the keeper's context only.
  long sentNanos;
  boolean awaitsResponse;
  CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);

  Lease(LeaseKeeper keeper, long id, Duration ttl, long sentNanos) {
    this.keeper = keeper;
    this.id = id;
    this.ttl = ttl;
    this.sentNanos = sentNanos;
    this.endNanos = sentNanos + ttl.toNanos();
  }

  public long id() {
    return id;
  }

  /// How long the lease lasts without a renewal. The server may have granted more than the client
  /// asked for.
  public Duration ttl() {
    return ttl;
  }

  /// Whether the lease has not ended.
  public boolean isAlive() {
    if (!ended && remainingNanos() <= 0) {
      end();
    }
    return !ended;
  }

  /// Ends when the lease is lost. If the lease is closed before, the future fails. Its tasks may
  /// block.
  public CompletableFuture<Void> lost() {
    return CallerFuture.of(callbackThreads(), lost.copy());
  }

  /// As [#lost], for tasks of the client, which do not block.
  CompletableFuture<Void> loss() {
    return lost;
  }

  /// Revokes the lease, which deletes its keys. If no node can be reached, the lease ends by
  /// itself. If another thread is closing the lease, this waits, too.
  @Override
  public void close() {
    keeper.environment().join(revoke());
  }

  /// As [#close]. The future never fails.
  public CompletableFuture<Void> closeAsync() {
    return CallerFuture.of(callbackThreads(), revoke().copy());
  }

  /// As [#closeAsync], for tasks of the client, which do not block.
  CompletableFuture<Void> revoke() {
    if (isAlive()) {
      ended = true;
      lost.cancel(false);
      var unused = keeper.revoke(this).thenRun(() -> gone.complete(null));
    }
    return gone;
  }

  long remainingNanos() {
    return endNanos - keeper.environment().nanoTime();
  }

  /// The renewal that was sent last has succeeded.
  void renewed(Duration granted) {
    ttl = granted;
    endNanos = sentNanos + granted.toNanos();
  }

  /// The lease is lost.
  void end() {
    ended = true;
    lost.complete(null);
    gone.complete(null);
  }

  Executor callbackThreads() {
    return keeper.environment().callbackThreads();
  }
}
