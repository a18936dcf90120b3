package io.quorate.server.call.admission;

import io.grpc.Status;
import io.quorate.memory.Account;
import io.quorate.server.call.CallListener;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Bounds the requests of one kind that a keyspace has in progress at a member. Further requests
/// wait here, in their order, instead of in the batches, frames and log writes that all keyspaces
/// share.
///
/// As in TCP Vegas, the window grows while requests take not much longer than the fastest one: then
/// they wait for a distant member or a slow disk, and not for each other. Otherwise it shrinks.
///
/// Thread-safe, without locks. Threads that race for the last place may each get one.
final class RequestWindow {

  /// A request takes one more place in the window for each of these.
  static final int BYTES_PER_PLACE = 8 << 10;

  /// A request gives up its place at the end of the period after the one in which it began. It may
  /// be waiting for a later request, and one that its client has cancelled may never be answered.
  static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  /// A request begins after this time in any case, and so reaches the timeouts of its group.
  static final long WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  /// The window starts again so often, since the fastest time changes with the leader.
  static final long PROBE_NANOS = Duration.ofSeconds(10).toNanos();

  /// More than two, because a write to a busy log waits for the sync before its own.
  private static final double SLOWDOWN_MAX = 2.5;

  /// The memory of a waiting call besides its message.
  private static final int CALL_BYTES = 1 << 10;

  private final int sizeMin;
  private final Account memory;
  private final LongSupplier clock;
  private final Queue<Turn> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isBeginning = new AtomicBoolean();

  // The places of the running requests, by the period in which they began.
  private volatile AtomicInteger recentPlaces = new AtomicInteger();
  private volatile AtomicInteger earlierPlaces = new AtomicInteger();
  private long periodBegunAt;

  // Estimates, for which a lost update does no harm.
  private volatile int size;
  private volatile long fastestNanos = Long.MAX_VALUE;
  private volatile long probedAt;

  /// One request, from its arrival to its answer.
  final class Turn implements CallListener {
    private final int bytes;
    private final Consumer<? super Turn> request;

    /// When the request began to wait, or to run.
    private long since;

    /// Counts the places of this request while it runs.
    private final AtomicReference<@Nullable AtomicInteger> counter = new AtomicReference<>();

    private Turn(int bytes, Consumer<? super Turn> request) {
      this.bytes = bytes;
      this.request = request;
    }

    private int places() {
      return 1 + bytes / BYTES_PER_PLACE;
    }

    private void begin() {
      since = clock.getAsLong();
      AtomicInteger period = recentPlaces;
      period.addAndGet(places());
      counter.set(period);
      request.accept(this);
    }

    /// The turn ends before a long answer is sent, since the client decides how long that takes.
    @Override
    public void onResult(Status status, @Nullable Object response) {
      end(status.isOk());
    }

    /// Only the first call has an effect.
    ///
    /// @param hasSucceeded the time of a failure says nothing about queues
    void end(boolean hasSucceeded) {
      AtomicInteger period = counter.getAndSet(null);
      if (period == null) {
        return;
      }
      period.addAndGet(-places());
      long nanos = clock.getAsLong() - since;
      if (hasSucceeded && since - probedAt >= 0 && nanos < PERIOD_NANOS) {
        resize(nanos, places());
      }
      beginWaiting();
    }
  }

  /// @param sizeMin a smaller window protects other keyspaces better, but makes smaller batches
  /// @param memory the account of the commands, to which waiting requests are charged
  RequestWindow(int sizeMin, Account memory, LongSupplier clock) {
    this.sizeMin = sizeMin;
    this.size = sizeMin;
    this.memory = memory;
    this.clock = clock;
    this.probedAt = clock.getAsLong();
    this.periodBegunAt = probedAt;
  }

  /// Begins a request now or later. Returns false if it would have to wait and half of the account
  /// is taken: the other half is for the requests that run.
  ///
  /// @param request must not throw
  boolean offer(int messageBytes, Consumer<? super Turn> request) {
    Turn turn = new Turn(CALL_BYTES + messageBytes, request);
    if (hasFreePlace() && waiting.isEmpty() && !isBeginning.get()) {
      turn.begin();
      return true;
    }
    if (!hasFreePlace() && memory.room() < memory.bytesMax() / 2) {
      return false;
    }
    turn.since = clock.getAsLong();
    memory.add(turn.bytes);
    waiting.add(turn);
    beginWaiting();
    return true;
  }

  /// Whether the time limits have nothing to act on.
  boolean isAtRest() {
    return size == sizeMin && recentPlaces.get() + earlierPlaces.get() == 0 && waiting.isEmpty();
  }

  /// Applies the time limits. To be called regularly, by one thread, unless it [#isAtRest].
  void maintain() {
    long now = clock.getAsLong();
    if (now - periodBegunAt >= PERIOD_NANOS) {
      periodBegunAt = now;
      earlierPlaces = recentPlaces;
      recentPlaces = new AtomicInteger();
    }
    if (now - probedAt >= PROBE_NANOS) {
      probedAt = now;
      size = sizeMin;
      fastestNanos = Long.MAX_VALUE;
    }
    beginWaiting();
  }

  int waitingCount() {
    return waiting.size();
  }

  private boolean hasFreePlace() {
    return recentPlaces.get() + earlierPlaces.get() < size;
  }

  private void resize(long requestNanos, int places) {
    long fastest = Math.min(fastestNanos, requestNanos);
    int present = size;
    fastestNanos = fastest;
    if (requestNanos > SLOWDOWN_MAX * fastest) {
      size = Math.max(sizeMin, present - places);
    } else if (!waiting.isEmpty()) {
      size = present + places;
    }
  }

  /// A thread that finds another one at work leaves its part to that thread, which checks again
  /// after each request. So a request that ends as it begins causes no recursion.
  private void beginWaiting() {
    while (mayNextBegin() && isBeginning.compareAndSet(false, true)) {
      if (mayNextBegin()) {
        Turn next = waiting.remove();
        memory.add(-next.bytes);
        next.begin();
      }
      isBeginning.set(false);
    }
  }

  private boolean mayNextBegin() {
    Turn next = waiting.peek();
    return next != null && (hasFreePlace() || clock.getAsLong() - next.since >= WAIT_NANOS_MAX);
  }
}
