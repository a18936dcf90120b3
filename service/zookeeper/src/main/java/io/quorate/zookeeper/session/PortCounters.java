package io.quorate.zookeeper.session;

import io.quorate.zookeeper.wire.Received;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/// Counts requests, and how long they take. Thread-safe.
public final class PortCounters {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LongAdder received = new LongAdder();
  private final LongAdder answered = new LongAdder();
  private final LongAdder outstanding = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private final LongAccumulator nanosMin = new LongAccumulator(Math::min, Long.MAX_VALUE);
  private final LongAccumulator nanosMax = new LongAccumulator(Math::max, 0);

  void received() {
    received.increment();
    outstanding.increment();
  }

  /// @param now in nanoseconds
  void answered(List<Received> requests, long now) {
    for (Received request : requests) {
      long took = now - request.time();
      nanos.add(took);
      nanosMin.accumulate(took);
      nanosMax.accumulate(took);
    }
    answered.add(requests.size());
    outstanding.add(-requests.size());
  }

  /// The connection was closed before so many requests were answered.
  void abandoned(int requests) {
    outstanding.add(-requests);
  }

  public long receivedCount() {
    return received.sum();
  }

  public long answeredCount() {
    return answered.sum();
  }

  /// The number of requests that wait for an answer.
  public long outstanding() {
    return Math.max(0, outstanding.sum());
  }

  public double averageMillis() {
    long count = answered.sum();
    return count == 0 ? 0 : (double) nanos.sum() / count / NANOS_PER_MILLI;
  }

  public long millisMin() {
    long min = nanosMin.get();
    return min == Long.MAX_VALUE ? 0 : min / NANOS_PER_MILLI;
  }

  public long millisMax() {
    return nanosMax.get() / NANOS_PER_MILLI;
  }

  public void reset() {
    received.reset();
    answered.reset();
    nanos.reset();
    nanosMin.reset();
    nanosMax.reset();
  }
}
