package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.runtime.EraseResult;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.defect.DefectScenarios;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErasedDataTest {
  @ParameterizedTest
  @EnumSource
  void no_file_has_the_data_in_the_end(ErasedData.Story story) {
    Seeds.of(1, 3, 10).forEach(seed -> assertThat(ErasedData.run(seed, story)).isEmpty());
  }

  @SlowTest
  @ParameterizedTest
  @EnumSource
  void erasing_under_load_and_all_faults_loses_nothing(EngineName engine) {
    List<EraseResult> results = new ArrayList<>();

    Seeds.of(1, 2, 10)
        .forEach(seed -> assertThat(runAndErase(engine, seed, results).failure()).isEmpty());

    assertThat(results).contains(EraseResult.ERASED);
  }

  /// With this seed, a node cannot read a group's snapshot and stops. The group is dropped before
  /// the node starts again.
  @SlowTest
  @Test
  void a_node_may_miss_the_state_of_a_group_until_it_learns_of_the_drop() {
    assertThat(runAndErase(EngineName.RAFT, 221310227, new ArrayList<>()).failure()).isEmpty();
  }

  private static SimulationResult runAndErase(
      EngineName engine, long seed, List<EraseResult> results) {
    DefectScenarios scenarios =
        new DefectScenarios(
            List.copyOf(FaultKind.defaults()),
            DefectSettings.of("drops 1, every 400, millis 4000, rate 200, revisions 1, upgrade 1"),
            engine);
    Observer.OnApply eraser =
        (member, index, _, _) ->
            member
                .machine()
                .node()
                .filter(_ -> index % 40 == 0)
                .ifPresent(
                    node -> node.execute(() -> node.erase(member.group().number(), results::add)));
    return Simulation.run(scenarios.of(seed), List.of(eraser));
  }
}
