package io.quorate.net;

import java.util.Map;
import java.util.function.ToLongFunction;

/// The traffic of a [PeerNetwork] since it was created.
///
/// @param peers the traffic with each peer, by its id
/// @param flushes how often a queue was written to its socket. The number of sent frames per flush
///   shows how well sending is batched
public record Traffic(Map<Long, PeerTraffic> peers, long flushes) {
  public Traffic {
    peers = Map.copyOf(peers);
  }

  public long framesSent() {
    return total(PeerTraffic::framesSent);
  }

  public long bytesSent() {
    return total(PeerTraffic::bytesSent);
  }

  public long framesReceived() {
    return total(PeerTraffic::framesReceived);
  }

  public long bytesReceived() {
    return total(PeerTraffic::bytesReceived);
  }

  public long framesDropped() {
    return total(PeerTraffic::framesDropped);
  }

  private long total(ToLongFunction<PeerTraffic> figure) {
    return peers.values().stream().mapToLong(figure).sum();
  }
}
