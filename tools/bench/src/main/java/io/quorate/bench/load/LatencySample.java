package io.quorate.bench.load;

import java.util.Collection;
import java.util.List;

/// The latencies of requests, in nanoseconds.
///
/// @param ascending the shortest first
public record LatencySample(List<Long> ascending) {
  static LatencySample of(Collection<Long> measured) {
    return new LatencySample(measured.stream().sorted().toList());
  }

  public static LatencySample merge(List<LatencySample> samples) {
    return of(samples.stream().flatMap(sample -> sample.ascending.stream()).toList());
  }

  public int count() {
    return ascending.size();
  }

  /// @param share of the requests that took no longer, from 0 to 1
  public double millis(double share) {
    return ascending.isEmpty() ? 0 : ascending.get((int) (share * (count() - 1))) / 1e6;
  }
}
