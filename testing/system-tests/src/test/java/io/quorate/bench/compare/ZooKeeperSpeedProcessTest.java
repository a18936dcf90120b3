package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.CampaignTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@CampaignTest
@Isolated
class ZooKeeperSpeedProcessTest {
  /// The CPU per request falls by about half or more in the first few hundred thousand requests of
  /// a workload. Rounds among those would show whose JIT compilers were ahead.
  private static final String SIZES =
      "--zookeeper-port --warm-up=300000 --rounds=10 --requests=70000";

  @Test
  void the_port_for_zookeeper_is_not_clearly_worse_than_in_the_previous_release(
      @TempDir Path folder) throws Exception {
    assertThat(SpeedRun.nextToPreviousRelease(SIZES, folder).lastLine()).startsWith("Passed");
  }
}
