package io.quorate.bench.compare;

import static io.quorate.bench.compare.Metric.failedRequests;
import static io.quorate.bench.compare.Metric.nodesCpuMicrosPerRequest;
import static io.quorate.bench.compare.Metric.residentMegabytes;
import static io.quorate.bench.compare.Metric.writtenBytesPerRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.Verdict.Finding;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RegressionRuleTest {
  private static final Metric CPU = nodesCpuMicrosPerRequest;

  private final List<Map<Metric, Double>> steady = rounds(CPU, 100, 100, 100, 100, 100);

  @ParameterizedTest
  @CsvSource({"50, ok", "100, ok", "115, ok", "116, regression"})
  void a_steady_loss_counts_above_15_percent(double cost, Finding finding) {
    assertThat(findings("put", rounds(CPU, cost, cost, cost, cost, cost), steady))
        .containsEntry(CPU, finding);
  }

  @ParameterizedTest
  @EnumSource(names = {"nodesCpuMicrosPerRequest", "writtenBytesPerRequest", "residentMegabytes"})
  void each_cost_of_a_write_is_judged(Metric cost) {
    List<Map<Metric, Double>> ours = rounds(cost, 118, 131, 125, 122, 140);

    assertThat(failures("put", ours, steady)).isEqualTo(Map.of(cost, Finding.regression));
    assertThat(failures("txn-1", ours, steady)).isEqualTo(Map.of(cost, Finding.regression));
  }

  @Test
  void the_bytes_that_reads_and_events_write_are_not_judged() {
    assertThat(findings("range", steady, steady))
        .containsOnlyKeys(CPU, residentMegabytes, failedRequests);
    assertThat(findings("watch", steady, steady))
        .containsOnlyKeys(CPU, residentMegabytes, failedRequests);
  }

  @Test
  void two_disturbed_rounds_of_five_do_not_fail() {
    assertThat(failures("put", rounds(CPU, 101, 300, 102, 250, 103), steady)).isEmpty();
  }

  @Test
  void a_higher_median_within_the_spread_does_not_fail() {
    List<Map<Metric, Double>> noisy = rounds(CPU, 70, 150, 120, 90, 130);

    assertThat(findings("put", noisy, steady)).containsEntry(CPU, Finding.withinSpread);
    assertThat(failures("put", noisy, steady)).isEmpty();
  }

  @Test
  void one_disturbed_round_of_the_other_side_does_not_hide_a_loss() {
    assertThat(
            findings(
                "put", rounds(CPU, 125, 125, 125, 125, 125), rounds(CPU, 100, 300, 98, 103, 99)))
        .containsEntry(CPU, Finding.regression);
  }

  @Test
  void a_drift_of_the_machine_does_not_hide_a_loss() {
    assertThat(
            findings(
                "put", rounds(CPU, 125, 175, 250, 375, 500), rounds(CPU, 100, 140, 200, 300, 400)))
        .containsEntry(CPU, Finding.regression);
  }

  @ParameterizedTest
  @EnumSource(names = {"writtenBytesPerRequest", "failedRequests"})
  void a_figure_that_one_round_lacks_is_no_pass(Metric metric) {
    List<Map<Metric, Double>> lacking = rounds(CPU, 100, 100, 100, 100, 100);
    lacking.getLast().remove(metric);

    assertThat(failures("put", lacking, steady)).isEqualTo(Map.of(metric, Finding.missing));
    assertThat(failures("put", steady, lacking)).isEqualTo(Map.of(metric, Finding.missing));
  }

  @Test
  void a_cost_of_zero_was_not_measured() {
    List<Map<Metric, Double>> free = rounds(CPU, 0, 0, 0, 0, 0);

    assertThat(failures("put", free, steady)).isEqualTo(Map.of(CPU, Finding.missing));
    assertThat(failures("put", steady, free)).isEqualTo(Map.of(CPU, Finding.missing));
  }

  @Test
  void one_failed_request_of_either_side_is_no_pass() {
    List<Map<Metric, Double>> failing = rounds(failedRequests, 0, 0, 1, 0, 0);
    Map<Metric, Finding> expected = Map.of(failedRequests, Finding.requestsFailed);

    assertThat(failures("put", failing, steady)).isEqualTo(expected);
    assertThat(failures("put", steady, failing)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"80, 107, false", "80, 108, true", "115, 150, true", "116, 150, false"})
  void a_verdict_near_the_limit_is_in_doubt(double lowest, double median, boolean isInDoubt) {
    List<Map<Metric, Double>> ours = rounds(CPU, lowest, median, median, median, 200);

    assertThat(RegressionRule.isInDoubt(Comparison.Result.of(Workload.parse("put"), ours, steady)))
        .isEqualTo(isInDoubt);
  }

  /// Rounds with these values of one metric. Other costs are 100, and no request fails.
  private static List<Map<Metric, Double>> rounds(Metric metric, double... values) {
    return DoubleStream.of(values).mapToObj(value -> round(metric, value)).toList();
  }

  private static Map<Metric, Double> round(Metric metric, double value) {
    Map<Metric, Double> round = new EnumMap<>(Metric.class);
    List.of(CPU, writtenBytesPerRequest, residentMegabytes).forEach(cost -> round.put(cost, 100.0));
    round.put(failedRequests, 0.0);
    round.put(metric, value);
    return round;
  }

  private static Map<Metric, Finding> findings(
      String workload, List<Map<Metric, Double>> ours, List<Map<Metric, Double>> theirs) {
    return judge(workload, ours, theirs).stream()
        .collect(Collectors.toMap(Verdict::metric, Verdict::finding));
  }

  private static Map<Metric, Finding> failures(
      String workload, List<Map<Metric, Double>> ours, List<Map<Metric, Double>> theirs) {
    return judge(workload, ours, theirs).stream()
        .filter(verdict -> !verdict.passes())
        .collect(Collectors.toMap(Verdict::metric, Verdict::finding));
  }

  private static List<Verdict> judge(
      String workload, List<Map<Metric, Double>> ours, List<Map<Metric, Double>> theirs) {
    return RegressionRule.judge(Comparison.Result.of(Workload.parse(workload), ours, theirs));
  }
}
