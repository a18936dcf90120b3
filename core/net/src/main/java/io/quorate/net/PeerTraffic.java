package io.quorate.net;

/// The traffic with one peer. Bytes are the encoded frames. Sent frames are counted when they enter
/// the peer's queue.
///
/// @param framesDropped frames that were dropped because the peer had no connection or a full queue
/// @param roundTrips the measured round-trip times; none if the peer has not answered a ping yet
public record PeerTraffic(
    long framesSent,
    long bytesSent,
    long framesReceived,
    long bytesReceived,
    long framesDropped,
    RoundTrips roundTrips) {}
