package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandTemplateTest {
  private static final List<String> FLAGS =
      List.of(
          "--name",
          "a",
          "--listen-client-urls=http://127.0.0.1:2379",
          "--listen-peer-urls",
          "http://127.0.0.1:2380",
          "--force-new-cluster");

  @Test
  void a_command_gets_all_flags() {
    assertThat(CommandTemplate.fill(List.of("etcd", "{\"a\": 1}"), FLAGS))
        .startsWith("etcd", "{\"a\": 1}", "--name", "a")
        .hasSize(2 + FLAGS.size());
  }

  @Test
  void a_command_with_places_gets_the_values_there() {
    List<String> command =
        List.of("run", "{name}:{client-port}:{peer-port}", "{initial-cluster-state}");

    assertThat(CommandTemplate.fill(command, FLAGS)).containsExactly("run", "a:2379:2380", "new");
  }
}
