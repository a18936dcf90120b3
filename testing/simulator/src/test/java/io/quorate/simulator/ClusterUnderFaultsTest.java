package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.testsupport.Effort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Production nodes under all default faults.
class ClusterUnderFaultsTest {
  private static final int SHORT = 10;
  private static final int SEEDS = Effort.seeds(2, SHORT, 300);
  private static final long FIRST = Effort.firstSeed(1);

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void invariants_hold_under_faults_and_the_cluster_recovers(EngineName engine) {
    Map<String, Long> counter = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      SimulationResult run = Simulation.run(Swarm.of(engine).scenario(seed));
      assertThat(run.failure()).as(() -> last(run)).isEmpty();
      run.outcomes().forEach((what, count) -> counter.merge(what, count, Long::sum));
      run.reached().forEach((what, count) -> counter.merge(what.word(), count, Long::sum));
    }
    if (SEEDS > SHORT) {
      counter.forEach((what, count) -> System.out.printf("%9d  %s%n", count, what));
    }
  }

  @Test
  void the_same_seed_gives_the_same_trace() {
    Scenario scenario = Swarm.of(EngineName.RAFT).scenario(FIRST);
    assertThat(Simulation.run(scenario).hash()).isEqualTo(Simulation.run(scenario).hash());
    assertThat(Simulation.run(scenario).hash())
        .isNotEqualTo(Simulation.run(scenario.withSeed(FIRST + 1)).hash());
  }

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
