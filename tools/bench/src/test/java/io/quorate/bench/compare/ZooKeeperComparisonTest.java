package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZooKeeperComparisonTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_higher_latency_is_a_regression_only_for_a_single_client(boolean single) {
    var result = Comparison.Result.of(new Workload("setData", single), rounds(1.3), rounds(1));

    assertThat(RegressionRule.judge(result).stream().allMatch(Verdict::passes)).isEqualTo(!single);
  }

  private static List<Map<Metric, Double>> rounds(double p50) {
    return Collections.nCopies(
        RegressionRule.ROUNDS_MIN,
        Map.of(
            Metric.p50Millis,
            p50,
            Metric.nodesCpuMicrosPerRequest,
            100.0,
            Metric.failedRequests,
            0.0));
  }
}
