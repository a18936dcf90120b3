package io.quorate.grpc;

import java.time.Duration;

/// How often a client may ping, as in gRPC's servers for Go. A ping after an answer is always
/// allowed, since many clients measure the connection like that.
final class PingRule {
  private static final int STRIKES_MAX = 2;
  private static final Duration IDLE_INTERVAL = Duration.ofHours(2);

  private final Duration intervalMin;
  private final Duration idleIntervalMin;
  private long answersAtPing = -1;
  private long pingedAt;
  private int strikes;

  /// @param allowsIdle whether the interval also applies to a connection without calls
  PingRule(Duration intervalMin, boolean allowsIdle) {
    this.intervalMin = intervalMin;
    this.idleIntervalMin = allowsIdle ? intervalMin : IDLE_INTERVAL;
  }

  /// Counts a ping, and returns false if there were too many.
  ///
  /// @param answers grows with each frame of an answer
  boolean accepts(long answers, boolean hasCalls) {
    long now = System.nanoTime();
    if (answers > answersAtPing) {
      strikes = 0;
    } else if (now - pingedAt < (hasCalls ? intervalMin : idleIntervalMin).toNanos()) {
      strikes++;
    }
    answersAtPing = answers;
    pingedAt = now;
    return strikes <= STRIKES_MAX;
  }
}
