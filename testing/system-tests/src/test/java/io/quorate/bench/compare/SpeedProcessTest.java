package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.CampaignTest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Compares etcd's API with the [previous release][SpeedRun#previousRelease].
@CampaignTest
@Isolated
class SpeedProcessTest {
  /// After this warm-up, the JIT compilers take about a tenth of the CPU on both sides. A round of
  /// puts has about one snapshot, and is short enough that both sides meet the same state of the
  /// machine.
  private static final String SIZES = "--starts=1 --warm-up=300000 --rounds=5 --requests=70000";

  /// What this build has gained on a release must stay: the highest median of each ratio.
  private static final Map<String, Map<String, Double>> BUDGETS =
      Map.of(
          "0.4",
          Map.of(
              "watch: CPU", 0.75,
              "put: CPU", 0.8,
              "put: memory", 1.05,
              "put: bytes written", 1.0,
              "range: CPU", 0.75,
              "txn: CPU", 0.55,
              "txn: memory", 1.0,
              "txn: bytes written", 0.7));

  @Test
  void this_build_is_not_clearly_worse_than_the_previous_release(@TempDir Path folder)
      throws Exception {
    SpeedRun run = SpeedRun.nextToPreviousRelease(SIZES, folder);

    assertThat(run.lastLine()).startsWith("Passed");
    BUDGETS
        .getOrDefault(SpeedRun.previousRelease(), Map.of())
        .forEach((cost, limit) -> assertThat(run.medianRatio(cost)).as(cost).isLessThan(limit));
  }
}
