package io.quorate.server.base.metrics;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A histogram whose bounds double from bucket to bucket, as most of etcd's do. Lock-free.
public final class Histogram {
  private final long firstBound;
  private final double unit;

  /// The last bucket has no bound.
  private final List<LongAdder> counts;

  private final LongAdder sum = new LongAdder();

  /// @param bounds the number of finite bounds
  /// @param unit the value that the page shows as 1, such as 1e9 to show nanoseconds as seconds
  public Histogram(long firstBound, int bounds, double unit) {
    this.firstBound = firstBound;
    this.unit = unit;
    this.counts = Stream.generate(LongAdder::new).limit(bounds + 1L).toList();
  }

  public void add(long value) {
    int doublings =
        value <= firstBound ? 0 : Long.SIZE - Long.numberOfLeadingZeros((value - 1) / firstBound);
    int bucket = Math.min(doublings, counts.size() - 1);
    counts.get(bucket).increment();
    sum.add(value);
  }

  /// Adds the samples to the current metric.
  ///
  /// @param labels alternating names and values
  public void writeTo(MetricsText text, String... labels) {
    int last = counts.size() - 1;
    text.histogram(
        IntStream.rangeClosed(0, last)
            .mapToObj(i -> i == last ? Double.POSITIVE_INFINITY : (firstBound << i) / unit)
            .toList(),
        counts.stream().map(LongAdder::sum).toList(),
        sum.sum() / unit,
        labels);
  }
}
