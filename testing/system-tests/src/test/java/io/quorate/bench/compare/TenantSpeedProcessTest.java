package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.CampaignTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@CampaignTest
@Isolated
class TenantSpeedProcessTest {
  /// Each cluster writes about 70 MB in its rounds, so the rounds include a new segment of the log
  /// and the snapshots that it causes.
  private static final String TENANTS =
      "bench tenants --workload=active --alone --tenants=300 --rounds=4 --seconds=15"
          + " --warm-up=24000 --cpu-limit=1.25";

  @Test
  void three_hundred_active_tenants_cost_little_more_than_one(@TempDir Path folder)
      throws Exception {
    assertThat(SpeedRun.of(TENANTS, folder).lastLine()).startsWith("Passed");
  }
}
