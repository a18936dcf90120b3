package io.quorate.server.base.metrics;

/// Provides some of the server's metrics.
@FunctionalInterface
public interface MetricSource {
  void writeTo(MetricsText text);
}
