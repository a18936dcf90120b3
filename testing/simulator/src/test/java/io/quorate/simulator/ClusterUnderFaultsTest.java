package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.probe.Probe;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Production nodes under all default faults.
class ClusterUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(10, 10, 20);
  private static final long FIRST = Effort.firstSeed(1);

  /// The rarest probes occur in about one of ten directed runs.
  private static final int DIRECTED_RUNS_MAX = 400;

  /// The campaign also requires each probe: a situation that never occurs has not been tested.
  /// [DirectedScenarios] supply those that the swarm has missed.
  @SlowTest
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void invariants_hold_under_faults_and_the_cluster_recovers(EngineName engine) {
    Totals totals = new Totals();
    SEEDS.forEach(seed -> totals.add(run(Swarm.of(engine).scenario(seed))));

    if (Seeds.areFresh()) {
      System.out.printf("%d runs with %s reached %s%n", totals.runs(), engine, totals.reached());
      totals.neverReached().forEach(probe -> aimAt(probe, engine, totals));
      assertThat(totals.neverReached()).as("probes that were never reached").isEmpty();
    }
  }

  /// Runs directed scenarios with fresh seeds until one reaches the probe.
  private static void aimAt(Probe probe, EngineName engine, Totals totals) {
    long first = Seeds.fresh();
    for (int i = 0; i < DIRECTED_RUNS_MAX && totals.neverReached().contains(probe); i++) {
      totals.add(run(new DirectedScenarios(engine, first + i).aimedAt(probe)));
    }
  }

  private static SimulationResult run(Scenario scenario) {
    SimulationResult run = Simulation.run(scenario);
    assertThat(run.failure()).as(() -> last(run)).isEmpty();
    return run;
  }

  @Test
  void the_same_seed_gives_the_same_trace() {
    Scenario scenario = Swarm.of(EngineName.RAFT).scenario(FIRST);
    SimulationResult run = Simulation.run(scenario);
    assertThat(run.failure()).as(() -> last(run)).isEmpty();
    assertThat(run.hash()).isEqualTo(Simulation.run(scenario).hash());
    assertThat(run.hash()).isNotEqualTo(Simulation.run(scenario.withSeed(FIRST + 1)).hash());
  }

  @SlowTest
  @Test
  void a_complete_trace_does_not_change_the_run() {
    Scenario scenario = Swarm.of(EngineName.RAFT).scenario(FIRST);
    SimulationResult told = Simulation.runWithTrace(scenario);
    assertThat(told.hash()).isEqualTo(Simulation.run(scenario).hash());
    assertThat(told.trace()).hasSizeGreaterThan(1000);
  }

  private static String last(SimulationResult run) {
    List<String> lines = run.trace().stream().map(TraceEvent::toString).toList();
    return "seed %d: %s%n%s"
        .formatted(run.scenario().seed(), run.scenario(), String.join("\n", lines));
  }
}
