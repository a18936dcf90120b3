package io.quorate.server.keyspace;

import io.grpc.Context;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/// Holds writes back while clients change keys faster than snapshots write them. Without it, the
/// memory would be full for a moment, and the writes would fail as if the keyspace were full.
///
/// A waiting call counts against the memory of its connection, like any other. Thread-safe.
final class Backpressure {
  /// After this time a write goes on, and is refused if there is still no room.
  private static final long WAIT_MAX_NANOS = Duration.ofSeconds(5).toNanos();

  private record Write(long growth, long since, Runnable action) {}

  private final LongPredicate mustWait;
  private final LongSupplier now;
  private final Queue<Write> waiting = new ConcurrentLinkedQueue<>();
  private volatile boolean isEnded;

  /// @param mustWait whether a write with this growth has room only after the next snapshots
  Backpressure(LongPredicate mustWait, LongSupplier now) {
    this.mustWait = mustWait;
    this.now = now;
  }

  void pass(long growth, Runnable action) {
    if (growth == 0 || !mustWait.test(growth)) {
      action.run();
      return;
    }
    waiting.add(new Write(growth, now.getAsLong(), Context.current().wrap(action)));
    if (isEnded) {
      end();
    }
  }

  /// Continues the writes that need not wait any more. To be called regularly, on the node's
  /// thread.
  void release() {
    for (Write next = waiting.peek(); next != null; next = waiting.peek()) {
      if (mustWait.test(next.growth) && now.getAsLong() - next.since < WAIT_MAX_NANOS) {
        return;
      }
      waiting.remove().action.run();
    }
  }

  /// The keyspace was dropped: all writes go on, and get its error.
  void end() {
    isEnded = true;
    for (Write next = waiting.poll(); next != null; next = waiting.poll()) {
      next.action.run();
    }
  }
}
