package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import org.HdrHistogram.Histogram;
import org.apiguardian.api.API;

/// The latencies of successful requests, each exact to 0.1 %; all are zero if there was none.
@API(status = DEPRECATED)
public record Latencies(
    Duration mean, Duration p50, Duration p90, Duration p99, Duration p999, Duration max) {
  static Latencies of(Histogram nanos) {
    return new Latencies(
        Duration.ofNanos((long) nanos.getMean()),
        percentile(nanos, 50),
        percentile(nanos, 90),
        percentile(nanos, 99),
        percentile(nanos, 99.9),
        Duration.ofNanos(nanos.getMaxValue()));
  }

  private static Duration percentile(Histogram nanos, double percent) {
    return Duration.ofNanos(nanos.getValueAtPercentile(percent));
  }
}
