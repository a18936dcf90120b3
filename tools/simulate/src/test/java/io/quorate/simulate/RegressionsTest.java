package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.recording.TraceFile;
import io.quorate.testsupport.Effort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Scenarios that have found something once, or go where few others do: the first lines of their
/// trace files, each with the reason in the line before.
class RegressionsTest {
  record Known(String why, Scenario scenario) {
    @Override
    public String toString() {
      return why;
    }
  }

  static List<Known> regressions() throws IOException {
    List<Known> regressions = new ArrayList<>();
    String before = "";
    for (String line : lines()) {
      if (line.startsWith("{")) {
        regressions.add(new Known(before.substring(2), TraceFile.head(line).scenario()));
      }
      before = line;
    }
    return Effort.cases(2, regressions);
  }

  private static List<String> lines() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(RegressionsTest.class.getResourceAsStream("/regressions.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("regressions")
  void the_scenario_succeeds(Known known) {
    assertThat(Simulation.run(known.scenario()).failure()).isEmpty();
  }
}
