package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class EventsCommandTest {
  private static final int NOBODY = 1;

  @TempDir private Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void each_event_is_printed_on_one_line() {
    int port = LocalCluster.freePorts(1).getFirst();
    try (EtcdServer _ = LoneServer.start(folder, port)) {
      assertThat(events("127.0.0.1:" + port, "--count", "5")).isZero();
      assertThat(out.toString().lines()).hasSize(5);
      assertThat(out.toString())
          .contains("127.0.0.1:" + port + "  cluster state (group 1)  group hosted");

      out.getBuffer().setLength(0);
      assertThat(events("127.0.0.1:" + port, "--count", "5", "--json")).isZero();
      List<JsonNode> events = out.toString().lines().map(JsonMapper.shared()::readTree).toList();
      assertThat(events)
          .extracting(event -> event.get("sequence").asLong())
          .containsExactly(1L, 2L, 3L, 4L, 5L);
      assertThat(events.getFirst().get("kind").asString()).isEqualTo("group_hosted");
      assertThat(events.getFirst().get("group").asLong()).isOne();
      assertThat(events.getFirst().get("groupName").asString()).isEqualTo("cluster state");
      assertThat(events.get(1).get("memberNames")).singleElement().hasToString("\"a\"");
      assertThat(events)
          .filteredOn(event -> event.get("kind").asString().equals("epoch_entered"))
          .allMatch(event -> event.get("facts").get("epoch").asLong() == 1);
    }
  }

  @SystemTest
  @Test
  void the_command_ends_when_its_output_is_closed() throws Exception {
    int port = LocalCluster.freePorts(1).getFirst();
    try (EtcdServer _ = LoneServer.start(folder, port)) {
      List<String> command = Quorate.java(Main.class.getName());
      command.addAll(List.of("events", "--endpoints", "127.0.0.1:" + port));
      Process process = Child.of(command).separateErrors().start();
      try (BufferedReader lines = process.inputReader()) {
        assertThat(lines.readLine()).contains("group hosted");
      }
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("it has ended").isTrue();
      assertThat(process.exitValue()).isZero();
    }
  }

  @Test
  void the_command_fails_if_no_endpoint_answers() {
    assertThat(events("127.0.0.1:" + NOBODY)).isOne();
    assertThat(err.toString()).contains("127.0.0.1:1");
  }

  @Test
  void a_count_of_zero_is_rejected() {
    assertThat(events("127.0.0.1:" + NOBODY, "--count", "0")).isEqualTo(64);
    assertThat(err.toString()).contains("--count");
  }

  private int events(String endpoints, String... more) {
    String[] arguments = new String[3 + more.length];
    arguments[0] = "events";
    arguments[1] = "--endpoints";
    arguments[2] = endpoints;
    System.arraycopy(more, 0, arguments, 3, more.length);
    return QuorateCommand.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
  }
}
