package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// ZooKeeper's sessions and nodes under all default faults.
class TreeUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(3, 3, 6);

  @SlowTest
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void answers_are_right_under_faults(EngineName engine) {
    Swarm swarm = Swarm.of(engine).withWorkload(Workload.Kind.TREE);
    Totals totals = new Totals();
    BooleanSupplier changedMuch =
        () -> totals.outcomes().getOrDefault("change: done", 0L) > 500 * totals.runs();
    SEEDS.forEachUntil(
        changedMuch,
        seed -> {
          SimulationResult run = Simulation.run(swarm.scenario(seed));
          assertThat(run.failure()).as(() -> describe(run)).isEmpty();
          totals.add(run);
        });
    assertThat(totals.outcomes().get("change: done")).isGreaterThan(500 * totals.runs());
  }

  private static String describe(SimulationResult run) {
    return run.trace().stream()
        .map(TraceEvent::toString)
        .collect(Collectors.joining("\n", "seed %d%n".formatted(run.scenario().seed()), ""));
  }
}
