package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The one test with processes that every build runs: the launcher, the packaged jars, a server and
/// a crash.
@Timeout(120)
class SmokeProcessTest {
  @Test
  void a_write_survives_a_kill(@TempDir Path folder) throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder, 1, Quorate.server(), List.of())) {
      cluster.start();
      run("put", "tea", "green", "--endpoints", cluster.endpoints());
      cluster.leader().kill();
      cluster.nodes().getFirst().start();
      cluster.ensureReady();

      assertThat(run("get", "tea", "--endpoints", cluster.endpoints())).isEqualTo("tea\ngreen\n");
    }
  }

  @SystemTest
  @Test
  void the_demo_loses_nothing_with_its_leader_and_restores_a_tenant() throws Exception {
    assertThat(run("demo"))
        .contains("No acknowledged write was lost.", "blue has its 20 orders again");
  }

  private static String run(String... arguments) throws Exception {
    return Quorate.process(Quorate.command(List.of(arguments))).runChecked();
  }
}
