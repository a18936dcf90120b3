package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.Verdict.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class PairedRoundsTest {
  private static final Workload SET_DATA = ZooKeeperComparison.workload("setData").orElseThrow();

  private final List<String> progress = new ArrayList<>();

  @Test
  void more_rounds_outweigh_a_disturbance() throws Exception {
    Comparison.Result result = measure(true, 124, 128, 112, 130, 90, 98, 101, 95, 103, 99);

    assertThat(finding(result)).isEqualTo(Finding.ok);
    assertThat(progress)
        .hasSize(11)
        .contains("setData: the verdict is in doubt, so the rounds are doubled");
  }

  @Test
  void a_loss_that_lasts_is_a_regression_after_one_doubling() throws Exception {
    Comparison.Result result = measure(true, 124, 128, 112, 130, 90, 121, 125, 119, 127, 122);

    assertThat(finding(result)).isEqualTo(Finding.regression);
    assertThat(progress.getLast()).startsWith("setData: round 10 of 10: ");
  }

  @Test
  void a_clear_verdict_needs_no_more_rounds() throws Exception {
    assertThat(finding(measure(true, 100, 103, 97, 101, 99))).isEqualTo(Finding.ok);
    assertThat(progress).hasSize(5);
  }

  @Test
  void rounds_that_are_not_judged_are_not_doubled() throws Exception {
    var _ = measure(false, 124, 128, 112, 130, 90);

    assertThat(progress).hasSize(5);
  }

  /// Asks for five rounds. In each of them, the other side has a cost of 100.
  private Comparison.Result measure(boolean isJudged, double... ourCosts) throws Exception {
    PrimitiveIterator.OfDouble ours = DoubleStream.of(ourCosts).iterator();
    return new PairedRounds(5, isJudged, "baseline", progress::add)
        .measure(SET_DATA, () -> round(ours.nextDouble()), () -> round(100));
  }

  private static Map<Metric, Double> round(double cost) {
    return Map.of(Metric.nodesCpuMicrosPerRequest, cost);
  }

  private static Finding finding(Comparison.Result result) {
    return RegressionRule.judge(result).getFirst().finding();
  }
}
