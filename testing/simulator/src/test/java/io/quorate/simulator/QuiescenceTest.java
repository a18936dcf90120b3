package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Seeds;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Groups that quiesce and wake up repeatedly under faults.
class QuiescenceTest {
  private static final Seeds SEEDS = Seeds.of(2, 4, 4);

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_quiescent_group_serves_requests_after_any_faults(EngineName engine) {
    Swarm worlds =
        new Swarm(
            Optional.of(3),
            Optional.empty(),
            Optional.of(3),
            Optional.empty(),
            Optional.of(20_000L),
            Optional.of(
                new Settings(
                    engine,
                    Quorums.MAJORITIES,
                    Settings.TIGHT.times(),
                    Settings.TIGHT.sizes(),
                    0,
                    true)),
            Optional.of(500),
            engine,
            Set.of(
                FaultKind.PARTITION,
                FaultKind.DISCONNECTION,
                FaultKind.KILL,
                FaultKind.PAUSE,
                FaultKind.DRIFT,
                FaultKind.LOSSY_NETWORK),
            Optional.of(0));
    SEEDS.forEach(seed -> {
      SimulationResult run = Simulation.run(worlds.scenario(seed));
      assertThat(run.failure()).isEmpty();
    });
  }
}
