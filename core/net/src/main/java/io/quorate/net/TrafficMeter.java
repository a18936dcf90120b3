package io.quorate.net;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts the traffic with all peers. Updated on the loop, read by any thread.
final class TrafficMeter {
  private final ConcurrentMap<Long, PeerMeter> peers = new ConcurrentHashMap<>();
  private final LongAdder flushes = new LongAdder();

  PeerMeter of(long peer) {
    return peers.computeIfAbsent(peer, unknown -> new PeerMeter());
  }

  void flushed() {
    flushes.increment();
  }

  Traffic read() {
    Map<Long, PeerTraffic> traffic = new TreeMap<>();
    peers.forEach((peer, meter) -> traffic.put(peer, meter.read()));
    return new Traffic(traffic, flushes.sum());
  }
}
