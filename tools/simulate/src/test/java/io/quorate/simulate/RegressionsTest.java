package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.recording.TraceFile;
import io.quorate.testsupport.Effort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Scenarios that have found something once, or go where few others do: the first lines of their
/// trace files, each below its reason and the probe of its rare situation.
class RegressionsTest {
  /// The rarest situation occurs with about one of thirty seeds.
  private static final int SEEDS_MAX = 400;

  record Known(String why, Probe situation, Scenario scenario) {
    @Override
    public String toString() {
      return why;
    }
  }

  static List<Known> regressions() throws IOException {
    List<Known> regressions = new ArrayList<>();
    List<String> lines = lines();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith("{")) {
        regressions.add(
            new Known(
                lines.get(i - 2).substring(2),
                probe(lines.get(i - 1)),
                TraceFile.head(lines.get(i)).scenario()));
      }
    }
    return Effort.cases(2, regressions);
  }

  private static Probe probe(String line) {
    return Stream.of(Probe.values())
        .filter(probe -> line.equals("reaches " + probe.word()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("expected 'reaches <probe>', not: " + line));
  }

  private static List<String> lines() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(RegressionsTest.class.getResourceAsStream("/regressions.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /// Any change of the code may shift random choices. Then the same faults are tried with the next
  /// seeds, and each of these runs must succeed, too.
  @ParameterizedTest
  @MethodSource("regressions")
  void the_scenario_reaches_its_situation_and_succeeds(Known known) {
    long first = known.scenario().seed();
    for (long seed = first; seed < first + SEEDS_MAX; seed++) {
      SimulationResult run = Simulation.run(known.scenario().withSeed(seed));
      assertThat(run.failure()).as("seed %d", seed).isEmpty();
      if (run.reached().containsKey(known.situation())) {
        return;
      }
    }
    fail("with none of %d seeds %s", SEEDS_MAX, known.situation().description());
  }
}
