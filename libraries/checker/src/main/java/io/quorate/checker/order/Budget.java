package io.quorate.checker.order;

import io.quorate.checker.Limit;
import java.time.Duration;

/// The part of a [Limit] that is left while searches run one after the other. They share its time.
/// Each of them may use all of its memory.
final class Budget {
  /// Reading the clock costs as much as several steps.
  private static final int STEPS_PER_CLOCK_READ = 256;

  private final Limit limit;
  private final long deadlineNanos;
  private long bytes;
  private int steps;
  private boolean timeUp;

  Budget(Limit limit) {
    this(limit, System.nanoTime() + limit.time().toNanos());
  }

  private Budget(Limit limit, long deadlineNanos) {
    this.limit = limit;
    this.deadlineNanos = deadlineNanos;
  }

  /// Counts memory that a search has allocated.
  void addMemory(long more) {
    bytes += more;
  }

  /// Counts the memory of an ended search as free.
  void releaseMemory() {
    bytes = 0;
  }

  /// Whether a limit is reached. Each step of a search asks first.
  boolean isExhausted() {
    return (++steps % STEPS_PER_CLOCK_READ == 0 && isTimeUp()) || timeUp || bytes > limit.bytes();
  }

  /// Reads the clock. Each search asks before it starts.
  boolean isTimeUp() {
    timeUp |= leftNanos() <= 0;
    return timeUp;
  }

  /// A budget with the same memory and at most this time.
  Budget atMost(Duration time) {
    return new Budget(limit, System.nanoTime() + Math.min(leftNanos(), time.toNanos()));
  }

  /// What is left as a limit of its own.
  Limit left() {
    return new Limit(Duration.ofNanos(Math.max(0, leftNanos())), limit.bytes());
  }

  long leftNanos() {
    return deadlineNanos - System.nanoTime();
  }

  /// Whether the memory limit allows this many more bytes.
  boolean allows(long more) {
    return bytes + more <= limit.bytes();
  }

  /// The limit that was reached, for people.
  String reason() {
    return timeUp
        ? "the time limit of %s s".formatted(limit.time().toMillis() / 1e3)
        : "the memory limit of %,d MB".formatted(limit.bytes() >> 20);
  }
}
