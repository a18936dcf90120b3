package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.Quorate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The one test with processes that every build runs: the launcher, the packaged jars, three
/// servers and a crash.
class SmokeProcessTest {
  @Test
  @Timeout(120)
  void the_demo_loses_nothing_when_the_leader_is_killed() throws Exception {
    Process demo =
        Quorate.process(Quorate.command(List.of("demo"))).redirectErrorStream(true).start();
    String output = new String(demo.getInputStream().readAllBytes(), UTF_8);

    assertThat(demo.waitFor()).as(output).isZero();
    assertThat(output).contains("No acknowledged write was lost.");
  }
}
