package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Json;
import io.quorate.testsupport.CampaignTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@CampaignTest
@Isolated
class RestartSpeedProcessTest {
  /// A p99 depends on the few seconds of a restart, so one round says too little.
  private static final String RESTART =
      "bench tenants --json --workload=restart --tenants=300 --rounds=3 --seconds=30 --warm-up=27000";

  /// The highest p99 during a rolling restart, as a multiple of etcd's.
  private static final double P99_LIMIT = 5;

  @Test
  void tenants_hardly_notice_a_rolling_restart(@TempDir Path folder) throws Exception {
    SpeedRun run = SpeedRun.of(RESTART, folder);

    TenantComparison report = Json.read(run.json(), TenantComparison.class);
    assertThat(report.sides().getFirst().figures().get(Metric.failedRequests).max()).isZero();
    assertThat(report.toRivals().getFirst().ratios().get(Metric.p99Millis)).isLessThan(P99_LIMIT);
  }
}
