package io.quorate.server.admission;

import io.quorate.memory.Account;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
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
/// Thread-safe. Requests begin outside the lock, on one thread at a time.
final class RequestWindow {
  static final int SIZE_MIN = 16;

  /// A request takes one more place in the window for each of these.
  static final int BYTES_PER_PLACE = 16 << 10;

  /// A request gives up its place after this time. It may be waiting for a later request, and one
  /// that its client has cancelled may never be answered.
  static final long TURN_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /// A request begins after this time in any case, and so reaches the timeouts of its group.
  static final long WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  /// The window starts again so often, since the fastest time changes with the leader.
  static final long PROBE_NANOS = Duration.ofSeconds(10).toNanos();

  /// More than two, because a write to a busy log waits for the sync before its own.
  private static final double SLOWDOWN_MAX = 2.5;

  /// The memory of a waiting call besides its message.
  private static final int CALL_BYTES = 1 << 10;

  private final Account memory;
  private final LongSupplier clock;
  private final ArrayDeque<Turn> waiting = new ArrayDeque<>(0);

  /// The oldest first.
  private final SequencedSet<Turn> running = new LinkedHashSet<>();

  private int size = SIZE_MIN;
  private int placesTaken;
  private long fastestNanos = Long.MAX_VALUE;
  private long probedAt;
  private boolean isBeginning;

  /// One request, from its arrival to its answer.
  final class Turn {
    private final int bytes;
    private final Consumer<Turn> request;

    /// When the request began to wait, or to run.
    private long since = clock.getAsLong();

    private Turn(int bytes, Consumer<Turn> request) {
      this.bytes = bytes;
      this.request = request;
    }

    private int places() {
      return 1 + bytes / BYTES_PER_PLACE;
    }

    /// @param hasSucceeded the time of a failure says nothing about queues
    void end(boolean hasSucceeded) {
      leave(this, hasSucceeded);
      beginWaiting();
    }
  }

  /// @param memory the account of the commands, to which waiting requests are charged
  RequestWindow(Account memory, LongSupplier clock) {
    this.memory = memory;
    this.clock = clock;
    this.probedAt = clock.getAsLong();
  }

  /// Begins a request now or later. Returns false if it would have to wait and half of the account
  /// is taken: the other half is for the requests that run.
  ///
  /// @param request must not throw
  boolean offer(int messageBytes, Consumer<Turn> request) {
    synchronized (this) {
      if (placesTaken >= size && memory.room() < memory.bytesMax() / 2) {
        return false;
      }
      Turn turn = new Turn(CALL_BYTES + messageBytes, request);
      memory.add(turn.bytes);
      waiting.add(turn);
    }
    beginWaiting();
    return true;
  }

  /// Applies the time limits. To be called regularly.
  void maintain() {
    synchronized (this) {
      long now = clock.getAsLong();
      while (!running.isEmpty() && now - running.getFirst().since >= TURN_NANOS_MAX) {
        leave(running.getFirst(), false);
      }
      if (now - probedAt >= PROBE_NANOS) {
        probedAt = now;
        size = SIZE_MIN;
        fastestNanos = Long.MAX_VALUE;
      }
    }
    beginWaiting();
  }

  synchronized int waitingCount() {
    return waiting.size();
  }

  private synchronized void leave(Turn turn, boolean hasSucceeded) {
    if (!running.remove(turn)) {
      return;
    }
    placesTaken -= turn.places();
    if (hasSucceeded && turn.since - probedAt >= 0) {
      long nanos = clock.getAsLong() - turn.since;
      fastestNanos = Math.min(fastestNanos, nanos);
      if (nanos > SLOWDOWN_MAX * fastestNanos) {
        size = Math.max(SIZE_MIN, size - turn.places());
      } else if (!waiting.isEmpty()) {
        size += turn.places();
      }
    }
  }

  /// A request that ends as it begins causes no recursion.
  private void beginWaiting() {
    synchronized (this) {
      if (isBeginning || waiting.isEmpty()) {
        return;
      }
      isBeginning = true;
    }
    for (Turn next = takeNext(); next != null; next = takeNext()) {
      next.request.accept(next);
    }
  }

  private synchronized @Nullable Turn takeNext() {
    Turn next = waiting.peek();
    long now = clock.getAsLong();
    if (next == null || (placesTaken >= size && now - next.since < WAIT_NANOS_MAX)) {
      isBeginning = false;
      return null;
    }
    running.add(waiting.remove());
    placesTaken += next.places();
    memory.add(-next.bytes);
    next.since = now;
    return next;
  }
}
