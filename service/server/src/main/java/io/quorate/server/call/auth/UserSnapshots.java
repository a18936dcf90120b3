package io.quorate.server.call.auth;

import java.time.Duration;

/// Decides when to request a snapshot because users or roles have changed. Many changes in a row
/// share a snapshot.
///
/// Owned by the node's thread.
final class UserSnapshots {
  /// Shorter than the time after which a change that takes a right away is answered. So each member
  /// that has a majority has usually saved the change by then.
  static final Duration PAUSE = Duration.ofMillis(250);

  /// How long to wait for a snapshot that covers the last change. It may have failed, for example
  /// because the disk is full.
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private long requestedFor;
  private long requestedAt;

  /// Whether to request a snapshot now.
  ///
  /// @param changedAt the index of the last change, or 0
  /// @param savedAt the last entry that a durable snapshot covers, or 0
  /// @param now monotonic time in nanoseconds
  boolean isDue(long changedAt, long savedAt, long now) {
    if (changedAt <= savedAt) {
      return false;
    }
    Duration pause = changedAt == requestedFor ? TIMEOUT : PAUSE;
    if (requestedFor > 0 && now - requestedAt < pause.toNanos()) {
      return false;
    }
    requestedFor = changedAt;
    requestedAt = now;
    return true;
  }
}
