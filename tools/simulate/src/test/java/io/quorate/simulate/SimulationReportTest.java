package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Json;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimulationReportTest {
  private static final String WHY = "no quorum: 1 of 3 nodes are left";

  @Test
  void the_text_report_explains_a_lost_quorum_of_one_run_and_json_of_each() throws Exception {
    SimulationReport one = report(new OptionText.Seeds(7, 7));
    assertThat(text(one)).contains("\n" + WHY + "\n");
    SimulationReport two = report(new OptionText.Seeds(7, 8));
    assertThat(text(two)).contains("2 runs lost the disks of a majority").doesNotContain(WHY);
    assertThat(Json.line(two))
        .contains("\"standstills\":{\"7\":\"%s\",\"8\":\"%s\"}".formatted(WHY, WHY));
  }

  private static SimulationReport report(OptionText.Seeds seeds) throws InterruptedException {
    Campaign campaign =
        new Campaign(
            Swarm.of(EngineName.RAFT)::scenario,
            seeds,
            Optional.empty(),
            false,
            SimulationReportTest::comesToAStandstill);
    campaign.run(1, () -> {}, _ -> {});
    return SimulationReport.of(campaign, Optional.empty());
  }

  private static SimulationResult comesToAStandstill(Scenario scenario) {
    return new SimulationResult(
        scenario,
        0,
        0,
        Duration.ofSeconds(1),
        0,
        Map.of(),
        Map.of(),
        Optional.of(WHY),
        Optional.empty(),
        List.of(),
        List.of());
  }

  private static String text(SimulationReport report) {
    StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }
}
