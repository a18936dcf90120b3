package io.quorate.bench.load;

import java.util.List;

/// Quantiles of several measurements.
public record Quantiles(double min, double p25, double median, double p75, double p90, double max) {
  /// @param values at least one
  public static Quantiles of(List<Double> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("no values");
    }
    List<Double> sorted = values.stream().sorted().toList();
    return new Quantiles(
        sorted.getFirst(),
        quantile(sorted, 0.25),
        quantile(sorted, 0.5),
        quantile(sorted, 0.75),
        quantile(sorted, 0.9),
        sorted.getLast());
  }

  /// Interpolates linearly between two values.
  private static double quantile(List<Double> sorted, double part) {
    double position = part * (sorted.size() - 1);
    int below = (int) position;
    int above = Math.min(below + 1, sorted.size() - 1);
    return sorted.get(below) + (position - below) * (sorted.get(above) - sorted.get(below));
  }
}
