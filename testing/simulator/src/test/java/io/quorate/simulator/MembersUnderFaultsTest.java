package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.defect.DefectScenarios;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.world.LastCopyIsKept;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Changes of members under faults.
class MembersUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(6, 12, 6);

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void invariants_hold_while_members_change(EngineName engine) {
    List<Probe> required =
        Stream.of(Probe.JOINT_CONFIGURATION_LEFT, Probe.MEMBERSHIP_ROLLED_BACK, Probe.LEADER_LEAVES)
            .filter(probe -> probe.concerns(engine))
            .toList();
    Totals totals = new Totals();
    SEEDS.forEachUntil(
        () -> totals.reached().keySet().containsAll(required),
        seed -> {
          SimulationResult run = Simulation.run(swarm(engine).scenario(seed));
          assertThat(run.failure()).isEmpty();
          assertThat(run.quorumLoss()).isEmpty();
          totals.add(run);
        });
    assertThat(totals.reached().keySet()).containsAll(required);
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void no_change_leaves_only_damaged_copies(EngineName engine) {
    Seeds.of(2, 10, 6)
        .forEach(seed -> assertThat(runWithDamagedValues(engine, seed).failure()).isEmpty());
  }

  /// With this seed, a put checks the previous value, and a second read would find it damaged.
  @Test
  void a_command_keeps_the_value_that_it_has_checked() {
    assertThat(runWithDamagedValues(EngineName.MULTI_PAXOS, 896569882).failure()).isEmpty();
  }

  /// With this seed, a snapshot ends at the index of a configuration that was never committed.
  @Test
  void the_configuration_of_a_snapshot_counts_in_place_of_a_replaced_one() {
    assertThat(Simulation.run(swarm(EngineName.RAFT).scenario(127496413)).failure()).isEmpty();
  }

  private static SimulationResult runWithDamagedValues(EngineName engine, long seed) {
    DefectScenarios scenarios =
        new DefectScenarios(
            List.of(FaultKind.MEMBERS, FaultKind.REMOVALS, FaultKind.DAMAGED_VALUE),
            DefectSettings.of("clients 2, every 60, lasts 100, millis 3000, rate 200, revisions 1"),
            engine);
    return Simulation.run(scenarios.of(seed), List.of(new LastCopyIsKept()));
  }

  private static Swarm swarm(EngineName engine) {
    return new Swarm(
        Optional.empty(),
        Optional.of(8),
        Optional.of(100),
        Optional.empty(),
        Optional.of(8_000L),
        Optional.of(Settings.TIGHT),
        Optional.of(100),
        engine,
        EnumSet.of(
            FaultKind.MEMBERS,
            FaultKind.LOSSY_NETWORK,
            FaultKind.CUT_ONE_WAY,
            FaultKind.PARTITION,
            FaultKind.KILL,
            FaultKind.POWER_LOSS,
            FaultKind.PAUSE),
        Optional.empty());
  }
}
