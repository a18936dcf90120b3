package io.quorate.server.base.metrics;

import io.quorate.net.PeerTraffic;
import io.quorate.net.RoundTrips;
import io.quorate.net.Traffic;
import io.quorate.server.base.metrics.MetricsText.Kind;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Metrics of the node's connections to its peers.
public final class PeerMetrics implements MetricSource {
  private final Supplier<Traffic> traffic;

  public PeerMetrics(Supplier<Traffic> traffic) {
    this.traffic = traffic;
  }

  @Override
  public void writeTo(MetricsText text) {
    Traffic now = traffic.get();
    Map<String, PeerTraffic> peers = new TreeMap<>();
    now.peers().forEach((peer, each) -> peers.put(Long.toHexString(peer), each));
    text.counter(
        "quorate_network_peer_sent_frames_total", now.framesSent(), "Frames sent to peers.");
    text.family("etcd_network_peer_sent_bytes_total", Kind.COUNTER, "Bytes sent to a peer.");
    samples(text, "To", peers, PeerTraffic::bytesSent);
    text.family(
        "etcd_network_peer_received_bytes_total", Kind.COUNTER, "Bytes received from a peer.");
    samples(text, "From", peers, PeerTraffic::bytesReceived);
    text.family(
        "etcd_network_peer_sent_failures_total",
        Kind.COUNTER,
        "Frames not sent because the peer was not connected or its queue was full.");
    samples(text, "To", peers, PeerTraffic::framesDropped);
    text.family(
        "etcd_network_peer_round_trip_time_seconds",
        Kind.HISTOGRAM,
        "Round-trip time to a peer, including time in queues.");
    peers.forEach((peer, each) -> {
      RoundTrips trips = each.roundTrips();
      if (trips.nanoTime() > 0) {
        text.durations(trips.buckets(), RoundTrips::boundNanos, trips.nanoTime(), "To", peer);
      }
    });
  }

  private static void samples(
      MetricsText text,
      String label,
      Map<String, PeerTraffic> peers,
      ToLongFunction<PeerTraffic> figure) {
    peers.forEach((peer, each) -> text.sample(figure.applyAsLong(each), label, peer));
  }
}
