package io.quorate.server.base.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/// Writes metrics in Prometheus's text format.
///
/// Prometheus's client library is not used, because it rejects some names of etcd's metrics: gauges
/// that end in `_total`, and counters that do not.
public final class MetricsText {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final double NANOS = 1e9;

  /// The type of a metric.
  public enum Kind {
    COUNTER,
    GAUGE,
    HISTOGRAM,
    SUMMARY
  }

  private final StringBuilder text = new StringBuilder(16 << 10);
  private String family = "";

  /// Starts a metric; its samples follow.
  public MetricsText family(String name, Kind kind, String help) {
    family = name;
    text.append("# HELP ").append(name).append(' ').append(escape(help)).append('\n');
    text.append("# TYPE ").append(name).append(' ');
    text.append(kind.name().toLowerCase(Locale.ROOT)).append('\n');
    return this;
  }

  /// Adds a sample to the current metric.
  ///
  /// @param labels alternating names and values
  public MetricsText sample(Number value, String... labels) {
    return part("", value, labels);
  }

  /// Adds the samples of a histogram to the current metric.
  ///
  /// @param bounds inclusive upper bounds of the buckets in ascending order; the last is infinite
  /// @param counts number of values in each bucket, not cumulative
  /// @param labels alternating names and values
  public MetricsText histogram(
      List<Double> bounds, List<Long> counts, double sum, String... labels) {
    String[] withBound = Arrays.copyOf(labels, labels.length + 2);
    withBound[labels.length] = "le";
    long atMost = 0;
    for (int i = 0; i < bounds.size(); i++) {
      atMost += counts.get(i);
      withBound[labels.length + 1] = number(bounds.get(i));
      part("_bucket", atMost, withBound);
    }
    return part("_sum", sum, labels).part("_count", atMost, labels);
  }

  /// Adds the samples of a histogram of durations, in seconds, to the current metric.
  ///
  /// @param counts number of durations in each bucket, not cumulative
  /// @param boundNanos the inclusive upper bound of a bucket in nanoseconds; [Long#MAX_VALUE] for
  ///   the last one
  /// @param nanoTime the sum of all durations in nanoseconds
  /// @param labels alternating names and values
  public MetricsText durations(
      List<Long> counts, IntToLongFunction boundNanos, long nanoTime, String... labels) {
    List<Double> bounds =
        IntStream.range(0, counts.size())
            .mapToLong(boundNanos)
            .mapToObj(bound -> bound == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : bound / NANOS)
            .toList();
    return histogram(bounds, counts, nanoTime / NANOS, labels);
  }

  /// Adds a single sample of a histogram or a summary.
  ///
  /// @param suffix `_bucket`, `_sum` or `_count`
  /// @param labels alternating names and values
  public MetricsText part(String suffix, Number value, String... labels) {
    text.append(family).append(suffix);
    for (int i = 0; i < labels.length; i += 2) {
      text.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
      text.append(escape(labels[i + 1]).replace("\"", "\\\"")).append('"');
    }
    text.append(labels.length == 0 ? " " : "} ").append(number(value)).append('\n');
    return this;
  }

  /// Adds a counter with a single sample.
  public MetricsText counter(String name, Number value, String help) {
    return family(name, Kind.COUNTER, help).sample(value);
  }

  /// Adds a gauge with a single sample.
  public MetricsText gauge(String name, Number value, String help) {
    return family(name, Kind.GAUGE, help).sample(value);
  }

  @Override
  public String toString() {
    return text.toString();
  }

  static String number(Number value) {
    if (!(value instanceof Double real)) {
      return value.toString();
    }
    if (real.isInfinite()) {
      return real > 0 ? "+Inf" : "-Inf";
    }
    return real.doubleValue() == Math.rint(real)
        ? Long.toString(Math.round(real))
        : real.toString();
  }

  private static String escape(String value) {
    return value.replace("\\", "\\\\").replace("\n", "\\n");
  }
}
