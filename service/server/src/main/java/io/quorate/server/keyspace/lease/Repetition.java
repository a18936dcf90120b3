package io.quorate.server.keyspace.lease;

import io.quorate.bytes.Backoff;
import java.time.Duration;

/// When to repeat a message whose answer is late. The message may be lost. Or it is still under way
/// on a slow connection, and each copy would delay it and all others. So each repetition doubles
/// the pause, up to a bound.
final class Repetition {
  static final long PAUSE_NANOS_MIN = Duration.ofMillis(300).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

  /// Used without jitter, which would repeat a message before its answer can have arrived.
  private Backoff backoff;

  private long since;

  /// The message is sent for the first time.
  ///
  /// @param parts how long it is. On a connection of 1 MB/s each part takes about as long as the
  ///   shortest pause
  Repetition(long now, int parts) {
    this.since = now;
    long firstNanos = parts * PAUSE_NANOS_MIN;
    this.backoff =
        Backoff.exponential(
            Duration.ofNanos(firstNanos), Duration.ofNanos(Math.max(firstNanos, PAUSE_NANOS_MAX)));
  }

  /// A part of the answer has arrived.
  void answered(long now) {
    since = now;
  }

  long dueAt() {
    return since + backoff.ceilingNanos();
  }

  /// Whether to send the message once more, now.
  boolean isDue(long now) {
    if (now - since < backoff.ceilingNanos()) {
      return false;
    }
    since = now;
    backoff = backoff.doubled();
    return true;
  }
}
