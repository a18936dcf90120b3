package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Effort;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Changes of members under faults.
class MembersUnderFaultsTest {
  private static final int SEEDS = Effort.seeds(6, 12, 300);
  private static final long FIRST = Effort.firstSeed(1);

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void invariants_hold_while_members_change(EngineName engine) {
    Map<Probe, Long> reached = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      SimulationResult run = Simulation.run(swarm(engine).scenario(seed));
      assertThat(run.failure()).as("seed %d", seed).isEmpty();
      assertThat(run.quorumLoss()).as("seed %d", seed).isEmpty();
      run.reached().forEach((probe, count) -> reached.merge(probe, count, Long::sum));
    }
    assertThat(reached)
        .containsKeys(
            Stream.of(
                    Probe.JOINT_CONFIGURATION_LEFT,
                    Probe.MEMBERSHIP_ROLLED_BACK,
                    Probe.LEADER_LEAVES)
                .filter(probe -> probe.concerns(engine))
                .toArray(Probe[]::new));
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
