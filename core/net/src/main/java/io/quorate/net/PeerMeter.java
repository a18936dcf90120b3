package io.quorate.net;

import java.util.concurrent.atomic.LongAdder;

/// Counts the traffic with one peer. Updated on the loop, read by any thread.
final class PeerMeter {
  private final LongAdder framesSent = new LongAdder();
  private final LongAdder bytesSent = new LongAdder();
  private final LongAdder framesReceived = new LongAdder();
  private final LongAdder bytesReceived = new LongAdder();
  private final LongAdder framesDropped = new LongAdder();
  private volatile RoundTrips roundTrips = RoundTrips.NONE;

  void sent(int bytes) {
    framesSent.increment();
    bytesSent.add(bytes);
  }

  void received(int bytes) {
    framesReceived.increment();
    bytesReceived.add(bytes);
  }

  void dropped() {
    framesDropped.increment();
  }

  void answered(long nanos) {
    roundTrips = roundTrips.and(nanos);
  }

  PeerTraffic read() {
    return new PeerTraffic(
        framesSent.sum(),
        bytesSent.sum(),
        framesReceived.sum(),
        bytesReceived.sum(),
        framesDropped.sum(),
        roundTrips);
  }
}
