package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.simulator.fault.ClockFault;
import io.quorate.simulator.fault.Fault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Reads by lease.
class LeasesTest {
  private static final Seeds SEEDS = Seeds.of(4, 4, 6);

  /// The maximum drift that leases allow for.
  private static final int DRIFT = 200;

  private static final Settings SETTINGS =
      new Settings(
          EngineName.RAFT,
          Quorums.MAJORITIES,
          Settings.TIGHT.times(),
          Settings.TIGHT.sizes(),
          DRIFT,
          false);

  private static final Swarm WORLDS =
      new Swarm(
          Optional.of(3),
          Optional.empty(),
          Optional.of(400),
          Optional.empty(),
          Optional.of(5_000L),
          Optional.of(SETTINGS),
          Optional.of(200),
          EngineName.RAFT,
          Set.of(
              FaultKind.PARTITION,
              FaultKind.DISCONNECTION,
              FaultKind.KILL,
              FaultKind.PAUSE,
              FaultKind.DRIFT,
              FaultKind.LOSSY_NETWORK),
          Optional.of(0));

  @Test
  void lease_reads_are_linearizable_within_the_allowed_clock_drift() {
    SEEDS.forEach(seed -> {
      SimulationResult run = Simulation.run(with(seed));
      assertThat(run.failure()).isEmpty();
    });
  }

  /// Clocks have no drift or the maximum.
  private static Scenario with(long seed) {
    Scenario drawn = WORLDS.scenario(seed);
    List<ScheduledFault> faults =
        drawn.faults().stream()
            .map(strike ->
                new ScheduledFault(
                    strike.atMicros(), strike.lastsMicros(), farthest(strike.fault())))
            .toList();
    return drawn.withFaults(faults);
  }

  private static Fault farthest(Fault fault) {
    return fault instanceof ClockFault.Drift(int node, int rate)
        ? new ClockFault.Drift(node, rate < 1000 ? 1000 - DRIFT : 1000 + DRIFT)
        : fault;
  }
}
