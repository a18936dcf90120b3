package io.quorate.zookeeper;

import java.time.Duration;

/// Limits for ZooKeeper's clients.
///
/// @param frameBytesMax length of a request or an answer
/// @param handshakeTimeout how long a connection may take to name its session
/// @param stallTimeout how long a client may receive nothing of an answer that is waiting
record PortLimits(int frameBytesMax, Duration handshakeTimeout, Duration stallTimeout) {
  /// As in ZooKeeper with a `tickTime` of two seconds.
  static final int SESSION_MILLIS_MIN = 4_000;

  /// As in ZooKeeper with a `tickTime` of three seconds.
  static final int SESSION_MILLIS_MAX = 60_000;

  static int sessionMillis(int wanted) {
    return Math.clamp(wanted, SESSION_MILLIS_MIN, SESSION_MILLIS_MAX);
  }
}
