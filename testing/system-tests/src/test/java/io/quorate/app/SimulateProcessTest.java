package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testsupport.SystemTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The output of `quorate simulate` as a process.
@SystemTest
class SimulateProcessTest {
  /// In the world of this seed nodes warn of damaged disks.
  private static final String SEED = "1";

  /// On a busy machine even one seed takes long enough for such lines.
  private static final String PROGRESS = "[01] of 1 seeds, .* simulated, .* times real time";

  @Test
  void warnings_of_simulated_nodes_are_not_printed() throws Exception {
    Child.Result simulation =
        Quorate.process(Quorate.command(List.of("simulate", "--seed", SEED)))
            .separateErrors()
            .run();

    assertThat(simulation.errors().lines()).allMatch(line -> line.matches(PROGRESS));
    assertThat(simulation.exitCode()).isZero();
    assertThat(simulation.output()).contains("damage-found");
  }

  @Test
  void an_interrupted_simulation_prints_its_report() throws Exception {
    List<String> command = Quorate.java("io.quorate.app.Main", "-Dquorate.terminal=true");
    command.addAll(List.of("simulate", "--seeds", "1..1000000"));
    Process simulation = Quorate.process(command).separateErrors().start();
    assertThat(simulation.getErrorStream().read()).as("it shows how far it is").isPositive();
    simulation.toHandle().destroy(); // which leaves its output open

    String report = new String(simulation.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(report).containsPattern("^[0-9,]+ runs, ").contains("times real time");
  }
}
