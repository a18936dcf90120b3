package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Backoff;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes part in an election until it is closed, and tells a listener when this client leads. It
/// campaigns again after a lost lease or an outage.
///
/// A leader that cannot renew its lease steps down when a tenth of the lease's time is left, so
/// before another one can be elected. That does not help a paused process, or if somebody revokes
/// the lease or deletes the key: pass the fencing token to the systems that the leader writes to.
///
/// Thread-safe.
@API(status = STABLE)
public final class LeaderLatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLatch.class);
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofSeconds(1));

  /// The calls alternate, beginning with [#gained], and come from the latch's own thread. So
  /// [#gained] must hand long work to another thread, or [#lost] comes late.
  @API(status = STABLE)
  public interface Listener {
    /// This client leads. If this throws, the latch resigns and campaigns again.
    ///
    /// @param fencingToken higher than those of all earlier leaders
    void gained(long fencingToken);

    /// This client must stop leading. The latch resigns when this has returned.
    void lost();
  }

  /// The time from one election of this client until it steps down.
  private record Term(Leadership leadership, CompletableFuture<Void> ended) {
    long remainingNanos() {
      Lease lease = leadership.place().lease();
      return lease.remainingNanos() - lease.ttl().toNanos() / 10;
    }

    boolean lasts() {
      return !ended.isDone() && leadership.isHeld() && remainingNanos() > 0;
    }
  }

  private final Nodes nodes;
  private final String name;
  private final Supplier<LockQueue.Attempt<Leadership>> campaign;
  private final Listener listener;
  private final Thread thread;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private volatile LockQueue.Attempt<Leadership> attempt;
  private volatile @Nullable Term term;

  private LeaderLatch(
      Nodes nodes,
      String name,
      Supplier<LockQueue.Attempt<Leadership>> campaign,
      Listener listener) {
    this.nodes = nodes;
    this.name = name;
    this.campaign = campaign;
    this.listener = listener;
    this.attempt = campaign.get();
    this.thread = new Thread(this::run, "quorate-leader-latch-" + name);
  }

  /// @param campaign enters the election with a new lease
  static LeaderLatch start(
      Nodes nodes,
      String name,
      Supplier<LockQueue.Attempt<Leadership>> campaign,
      Listener listener) {
    LeaderLatch latch = new LeaderLatch(nodes, name, campaign, listener);
    latch.thread.setDaemon(true);
    latch.thread.start();
    return latch;
  }

  /// Whether this client leads. It checks the lease, so it is right even if the listener is late.
  public boolean isLeader() {
    return fencingToken().isPresent();
  }

  /// The token that [Listener#gained] got; empty unless this client leads.
  public OptionalLong fencingToken() {
    Term current = term;
    return current != null && current.lasts()
        ? OptionalLong.of(current.leadership.fencingToken())
        : OptionalLong.empty();
  }

  /// Steps down, and queues again behind the other candidates. Returns at once; [Listener#lost]
  /// follows. Does nothing unless this client leads.
  public void yieldLeadership() {
    Term current = term;
    if (current != null) {
      current.ended.complete(null);
    }
  }

  /// Leaves the election, after [Listener#lost] if this client leads. Waits for both, unless the
  /// listener calls it.
  @Override
  public void close() {
    closed.complete(null);
    attempt.cancel();
    yieldLeadership();
    if (!Thread.currentThread().equals(thread)) {
      nodes.environment().join(stopped);
    }
  }

  private void run() {
    try {
      takeTurn();
      while (isOpen()) {
        attempt = campaign.get();
        takeTurn();
      }
    } finally {
      stopped.complete(null);
    }
  }

  private boolean isOpen() {
    return !closed.isDone() && !nodes.isClosed();
  }

  private void takeTurn() {
    if (closed.isDone()) { // it may have cancelled the attempt before this one
      attempt.cancel();
    }
    try (Leadership leadership = attempt.await()) {
      lead(new Term(leadership, new CompletableFuture<>()));
    } catch (InterruptedException | CancellationException e) {
      LOG.debug("Left the queue of election {}", name);
    } catch (EtcdException e) {
      if (isOpen()) {
        LOG.warn("Cannot campaign in election {}, trying again: {}", name, e.getMessage());
        await(closed, BACKOFF.pause(nodes.environment()::random).toNanos());
      }
    } catch (Throwable e) { // a listener in Kotlin may throw a checked exception
      LOG.error("The listener of election {} has failed", name, e);
      await(closed, BACKOFF.pause(nodes.environment()::random).toNanos());
    }
  }

  private void lead(Term next) {
    var unused = next.leadership.place().lease().loss().thenRun(() -> next.ended.complete(null));
    term = next; // before the check, so that close() either sees the term or is seen
    if (closed.isDone() || !next.lasts()) {
      term = null;
      return;
    }
    try {
      listener.gained(next.leadership.fencingToken());
      while (next.lasts()) {
        await(next.ended, next.remainingNanos());
      }
    } finally {
      term = null;
      listener.lost();
    }
  }

  private void await(CompletableFuture<Void> event, long nanos) {
    try {
      nodes.environment().await(event, nanos);
    } catch (InterruptedException e) {
      LOG.debug("Only close() ends the latch of election {}, not an interrupt", name);
    }
  }
}
