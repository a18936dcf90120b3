package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StatusLine;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.Swarm;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimulationProgressTest {
  private static final Campaign CAMPAIGN =
      new Campaign(
          Swarm.of(EngineName.RAFT)::scenario,
          new OptionText.Seeds(1, 9),
          Optional.empty(),
          false,
          Simulation::run);

  private final StringWriter out = new StringWriter();

  @Test
  void a_message_overwrites_the_whole_progress_line() {
    SimulationProgress progress =
        new SimulationProgress(
            new StatusLine(new PrintWriter(out), true), CAMPAIGN, Optional.empty());
    progress.run();
    int length = out.toString().length();
    assertThat(out.toString()).startsWith("0 of 9 seeds, ").doesNotContain("\n");
    progress.say("seed 1 fails");
    assertThat(out.toString().substring(length))
        .isEqualTo("\rseed 1 fails" + " ".repeat(length - 12) + System.lineSeparator());
  }
}
