package io.quorate.simulator.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.timing.Availability;
import io.quorate.simulator.timing.ElectionTimeoutExperiment;
import io.quorate.simulator.timing.FaultLoad;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.RewriteTask;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The table behind the sliders of the timing playground. All times are in milliseconds.
class TimingTableTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final List<Integer> BROADCASTS = List.of(10, 50, 200);
  private static final List<Integer> TIMEOUTS = List.of(20, 50, 150, 500, 1500, 5000);
  private static final List<Integer> MTBFS = List.of(2000, 10_000, 30_000);

  /// @param served in thousandths of all requests
  record Cell(int broadcast, int timeout, int mtbf, long served, int failures, int elections) {}

  private static Cell measure(int broadcast, int timeout, int mtbf) {
    FaultLoad load =
        new FaultLoad(
            EngineName.RAFT,
            3,
            Duration.ofMillis(broadcast / 2),
            FaultLoad.Failure.SILENCE,
            Duration.ofMillis(mtbf),
            Duration.ofSeconds(10),
            Duration.ofSeconds(90),
            1);
    Availability found = ElectionTimeoutExperiment.measure(load, timeout);
    return new Cell(
        broadcast,
        timeout,
        mtbf,
        Math.round(found.served() * 1000),
        found.failures(),
        found.leaders());
  }

  private static Cell stored(int broadcast, int timeout, int mtbf) {
    return MAPPER
        .readTree(Playgrounds.timing())
        .valueStream()
        .map(TimingTableTest::cell)
        .filter(cell -> cell.broadcast == broadcast && cell.timeout == timeout && cell.mtbf == mtbf)
        .findFirst()
        .orElseThrow();
  }

  private static Cell cell(JsonNode json) {
    return new Cell(
        json.get("broadcast").asInt(),
        json.get("timeout").asInt(),
        json.get("mtbf").asInt(),
        json.get("served").asLong(),
        json.get("failures").asInt(),
        json.get("elections").asInt());
  }

  private static String json(Cell cell) {
    return "{\"broadcast\":%d,\"timeout\":%d,\"mtbf\":%d,\"served\":%d,\"failures\":%d,\"elections\":%d}"
        .formatted(
            cell.broadcast, cell.timeout, cell.mtbf, cell.served, cell.failures, cell.elections);
  }

  /// Takes a minute or two. It runs with `-Dquorate.rewrite=true`.
  @Test
  @RewriteTask
  void the_table_is_measured_again() throws IOException {
    StringJoiner table = new StringJoiner(",\n", "[\n", "\n]\n");
    for (int broadcast : BROADCASTS) {
      for (int timeout : TIMEOUTS) {
        MTBFS.forEach(mtbf -> table.add(json(measure(broadcast, timeout, mtbf))));
      }
    }
    Path file =
        Checkout.ROOT.resolve(
            "testing/simulator/src/main/resources/META-INF/scenarios/timing.json");
    assertThat(Files.writeString(file, table.toString())).isNotEmptyFile();
  }

  /// The tolerance lets the engine change in ways that only shift the random events of a run.
  @SlowTest
  @Test
  void the_table_agrees_with_the_experiment() {
    assertThat(measure(50, 1500, 2000).served())
        .as("if the engine has changed, run this class with -Dquorate.rewrite=true")
        .isCloseTo(stored(50, 1500, 2000).served(), within(30L));
  }

  @Test
  void a_timeout_far_below_the_broadcast_time_keeps_no_leader() {
    assertThat(stored(200, 50, 30_000).served()).isLessThan(100);
  }

  @Test
  void a_timeout_near_the_broadcast_time_still_works() {
    assertThat(stored(50, 50, 30_000).served()).isGreaterThanOrEqualTo(990);
  }

  @Test
  void a_timeout_near_the_time_between_failures_costs_availability() {
    assertThat(stored(10, 5000, 2000).served()).isLessThan(800);
  }

  @Test
  void a_timeout_far_from_both_serves_nearly_all_requests() {
    assertThat(stored(10, 150, 30_000).served()).isGreaterThanOrEqualTo(990);
  }
}
