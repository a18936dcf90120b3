package io.quorate.net;

import java.time.Duration;

/// The limits and timeouts of a [PeerNetwork].
///
/// @param frameBytesMax the longest parcel, encoded, that is sent or accepted; at least 1 KiB
/// @param queueBytesMax frames to a peer are dropped while its queue has at least so many bytes. A
///   queue exceeds the limit by at most one frame
/// @param handshakeTimeout the time for a handshake, from the accepted or dialed connection to the
///   verdict
/// @param connectTimeout the time for one attempt to connect to one address. It is short, because
///   the system resends a lost first packet only after one second, then two, then four
/// @param stallTimeout how long sent bytes may stay unacknowledged before the connection is closed
///   and dialed again. Only with [Transport#EPOLL]; otherwise the system's limit of many minutes
///   applies
/// @param backoffMin the pause before the first new attempt to dial; it doubles with each failure
/// @param backoffMax the longest pause between two attempts
/// @param maxPendingHandshakes how many accepted connections may be in their handshake at a time. A
///   further one replaces the oldest
public record PeerOptions(
    int frameBytesMax,
    int queueBytesMax,
    Duration handshakeTimeout,
    Duration connectTimeout,
    Duration stallTimeout,
    Duration backoffMin,
    Duration backoffMax,
    int maxPendingHandshakes) {
  private static final int MIB = 1024 * 1024;

  /// Frames and queues up to 64 MiB, and timeouts for one data centre.
  public static final PeerOptions DEFAULTS =
      new PeerOptions(
          64 * MIB,
          64 * MIB,
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofMillis(50),
          Duration.ofSeconds(1),
          64);

  public PeerOptions {
    requireRange("frameBytesMax", frameBytesMax, 1024, 1024 * MIB);
    requireRange("queueBytesMax", queueBytesMax, 1024, 1024 * MIB);
    requireRange("maxPendingHandshakes", maxPendingHandshakes, 1, 1_000_000);
    requireTime("handshakeTimeout", handshakeTimeout);
    requireTime("connectTimeout", connectTimeout);
    requireTime("stallTimeout", stallTimeout);
    requireTime("backoffMin", backoffMin);
    requireTime("backoffMax", backoffMax);
    if (backoffMax.compareTo(backoffMin) < 0) {
      throw new IllegalArgumentException(
          "backoffMax is %s, less than backoffMin, %s".formatted(backoffMax, backoffMin));
    }
  }

  private static void requireRange(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s is %d, allowed are %d to %d".formatted(name, value, min, max));
    }
  }

  private static void requireTime(String name, Duration value) {
    if (value.toMillis() < 1 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "%s is %s, allowed are 1 ms to 1 day".formatted(name, value));
    }
  }
}
