package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.defect.DefectScenarios;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// State machines cannot write snapshots for a while, when the log needs one and when a member
/// does.
class FailingSnapshotsUnderFaultsTest {
  private static final List<FaultKind> KINDS =
      List.of(FaultKind.FAILING_SNAPSHOTS, FaultKind.POWER_LOSS, FaultKind.PARTITION);

  @ParameterizedTest
  @EnumSource
  void nothing_is_lost_and_the_cluster_recovers(EngineName engine) {
    DefectScenarios scenarios =
        new DefectScenarios(KINDS, DefectSettings.of("millis 4000, every 400, lasts 600"), engine);
    Seeds.of(2, 6, 10)
        .forEach(seed -> assertThat(Simulation.run(scenarios.of(seed)).failure()).isEmpty());
  }
}
