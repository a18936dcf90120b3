package io.quorate.bench.compare;

import io.quorate.bench.load.LoadProcess.Measurement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Measures a workload on two warm clusters in turns, and reports each round.
///
/// @param isJudged whether the [RegressionRule] judges the result. If its verdict is in doubt after
///   `count` rounds, as many follow, and all of them count
@NullMarked
record PairedRounds(int count, boolean isJudged, String theirName, Consumer<String> progress) {
  Comparison.Result measure(
      Workload workload,
      Measurement<Map<Metric, Double>> ours,
      Measurement<Map<Metric, Double>> theirs)
      throws InterruptedException {
    List<Map<Metric, Double>> ourRounds = new ArrayList<>();
    List<Map<Metric, Double>> theirRounds = new ArrayList<>();
    int last = count;
    for (int round = 1; round <= last; round++) {
      Rounds.inTurns(
          round,
          List.of(() -> ourRounds.add(ours.measure()), () -> theirRounds.add(theirs.measure())));
      progress.accept(
          "%s: round %d of %d: %s, %s %s"
              .formatted(
                  workload.name(),
                  round,
                  last,
                  summary(ourRounds.getLast()),
                  theirName,
                  summary(theirRounds.getLast())));
      if (isJudged
          && round == count
          && RegressionRule.isInDoubt(Comparison.Result.of(workload, ourRounds, theirRounds))) {
        progress.accept(workload.name() + ": the verdict is in doubt, so the rounds are doubled");
        last = 2 * count;
      }
    }
    return Comparison.Result.of(workload, ourRounds, theirRounds);
  }

  private static String summary(Map<Metric, Double> round) {
    return "%,.0f/s at %,.1f us of CPU"
        .formatted(
            round.getOrDefault(Metric.requestsPerSecond, 0.0),
            round.getOrDefault(Metric.nodesCpuMicrosPerRequest, 0.0));
  }
}
