package io.quorate.zookeeper.session;

import java.time.Duration;

/// Decides when a session must be renewed, and when its client must go to another server. All times
/// are in nanoseconds.
final class RenewalClock {
  private final Duration timeout;

  /// The session was renewed last for what was heard until then.
  private long renewed;

  private boolean isDue;

  /// Since when the session has to be renewed, if it is due.
  private long dueSince;

  /// @param timeout how long the session lives without being renewed
  /// @param now when the connection was attached, which renews the session
  RenewalClock(Duration timeout, long now) {
    this.timeout = timeout;
    this.renewed = now;
  }

  /// Whether the session has to be renewed, because the client was heard.
  boolean isDue(long heard, long now) {
    if (!isDue && heard - renewed > 0) {
      isDue = true;
      dueSince = now;
    }
    return isDue;
  }

  /// The leader has renewed the session.
  ///
  /// @param heard when the client had been heard then
  void renewed(long heard) {
    renewed = heard;
    isDue = false;
  }

  /// Whether the session could not be renewed for so long that it may soon end, although its client
  /// is heard. Clients are heard at least every third of the timeout.
  boolean isAtRisk(long now) {
    return isDue && now - dueSince > timeout.toNanos() / 3;
  }

  /// Whether a renewal has been due for the whole timeout, so that the client cannot rely on it.
  boolean isTooLate(long now) {
    return isDue && now - dueSince > timeout.toNanos();
  }
}
