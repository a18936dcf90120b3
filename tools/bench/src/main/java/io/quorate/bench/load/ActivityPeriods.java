package io.quorate.bench.load;

/// Remembers whether an activity is running, and when it last ended. One thread writes, any thread
/// may read.
final class ActivityPeriods {
  private volatile boolean active;
  private volatile long endedNanos;

  /// @param nowNanos the value of `System.nanoTime`
  ActivityPeriods(long nowNanos) {
    endedNanos = nowNanos;
  }

  /// Sets whether the activity is running from now on. At first it is not.
  void setActive(boolean now, long nowNanos) {
    if (active) {
      endedNanos = nowNanos;
    }
    active = now;
  }

  /// Whether the activity is running now, or was running at any time since then.
  boolean activeSince(long thenNanos) {
    return active || endedNanos - thenNanos > 0;
  }
}
