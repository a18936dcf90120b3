package io.quorate.grpc;

import java.time.Duration;

/// Limits for the connections of clients.
///
/// @param messageBytesMax length of the longest accepted message, unless a method has
///   [LimitedRequests]
/// @param headerBytesMax length of the headers of a call
/// @param keepAliveMinTime shortest allowed interval between a client's pings; the connection is
///   closed if there are more
/// @param keepAliveInterval interval at which an idle client is pinged
/// @param keepAliveTimeout how long a client may take to answer a ping
/// @param streamsMax concurrent calls on one connection
/// @param handshakeTimeout how long TLS and the detection of the protocol may take on a new
///   connection
/// @param stallTimeout how long a client may receive nothing of an answer that is waiting
public record GrpcLimits(
    int messageBytesMax,
    int headerBytesMax,
    Duration keepAliveMinTime,
    Duration keepAliveInterval,
    Duration keepAliveTimeout,
    int streamsMax,
    Duration handshakeTimeout,
    Duration stallTimeout) {
  /// What a waiting call holds beside its request.
  public static final int CALL_BYTES = 8 << 10;

  /// As in etcd, clients may ping on encrypted connections also while they have no calls, and
  /// `--grpc-keepalive-min-time` does not apply. This only stops a flood.
  private static final Duration PING_INTERVAL_MIN_TLS = Duration.ofSeconds(1);

  /// The shortest interval between a client's pings that is allowed.
  Duration pingIntervalMin(boolean isSecure) {
    return isSecure ? PING_INTERVAL_MIN_TLS : keepAliveMinTime;
  }
}
