package io.quorate.bench.compare;

import io.quorate.bench.load.LoadProcess.Measurement;
import io.quorate.bench.load.Quantiles;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How the rounds of a comparison are run, summed up and shown.
final class Rounds {
  private Rounds() {}

  /// Measures each side once. The order is reversed in every other round, so that no side always
  /// runs after the same one, and a drift of the machine affects all alike.
  static void inTurns(int round, List<Measurement<?>> sides) throws InterruptedException {
    for (Measurement<?> side : round % 2 == 1 ? sides : sides.reversed()) {
      side.measure();
    }
  }

  /// Leaves out metrics that are missing in a round.
  static Map<Metric, Quantiles> spreads(List<Map<Metric, Double>> rounds) {
    Map<Metric, Quantiles> spreads = new TreeMap<>();
    for (Metric metric : Metric.values()) {
      List<Double> values =
          rounds.stream().flatMap(round -> Stream.ofNullable(round.get(metric))).toList();
      if (!values.isEmpty() && values.size() == rounds.size()) {
        spreads.put(metric, Quantiles.of(values));
      }
    }
    return spreads;
  }

  /// The ratios of the medians. Leaves out metrics that are missing or zero on their side.
  static Map<Metric, Double> ratios(Map<Metric, Quantiles> ours, Map<Metric, Quantiles> theirs) {
    Map<Metric, Double> ratios = new TreeMap<>();
    ours.forEach((metric, spread) -> {
      Quantiles other = theirs.get(metric);
      if (other != null && other.median() > 0) {
        ratios.put(metric, spread.median() / other.median());
      }
    });
    return ratios;
  }

  static String text(@Nullable Quantiles spread, Metric metric) {
    return spread == null ? "-" : text(spread, metric::format);
  }

  /// The median, with the lowest and the highest round.
  static String text(Quantiles spread, DoubleFunction<String> format) {
    String median = format.apply(spread.median());
    return spread.min() == spread.max()
        ? median
        : "%s (%s to %s)".formatted(median, format.apply(spread.min()), format.apply(spread.max()));
  }
}
