package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SlowTest;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// ZooKeeper's sessions and nodes under all default faults.
class TreeUnderFaultsTest {
  private static final int SEEDS = Effort.seeds(3, 50);

  private static final long FIRST = Effort.firstSeed(1);

  @SlowTest
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void answers_are_right_under_faults(EngineName engine) {
    long done = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Swarm swarm = Swarm.of(engine).withWorkload(Workload.Kind.TREE);
      SimulationResult run = Simulation.run(swarm.scenario(seed));
      assertThat(run.failure()).as(() -> describe(run)).isEmpty();
      done += run.outcomes().getOrDefault("change: done", 0L);
    }
    assertThat(done).isGreaterThan(500L * SEEDS);
  }

  private static String describe(SimulationResult run) {
    return run.trace().stream()
        .map(TraceEvent::toString)
        .collect(Collectors.joining("\n", "seed %d%n".formatted(run.scenario().seed()), ""));
  }
}
