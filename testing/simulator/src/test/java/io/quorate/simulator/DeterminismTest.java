package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.protocol.EngineName;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A run depends only on its seed: not on hash codes of the JVM, nor on locale, time zone or time.
@SystemTest
class DeterminismTest {
  /// With this begins a line of the other machine that is not one of its log.
  private static final String HASH = "hash ";

  private static final long FIRST = 4;
  private static final long LAST = 5;

  @Test
  void the_same_seeds_give_the_same_traces_in_another_java_machine() throws Exception {
    List<String> here = hashes();
    assertThat(here).doesNotHaveDuplicates();
    List<String> there =
        inAnother(
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:hashCode=2",
            "-XX:-UseCompressedOops",
            "-XX:+UseParallelGC",
            "-XX:TieredStopAtLevel=1",
            "-Duser.language=ar",
            "-Duser.country=EG",
            "-Duser.timezone=Pacific/Apia");
    assertThat(there).isEqualTo(here);
  }

  private static List<String> inAnother(String... options)
      throws IOException, InterruptedException {
    String output =
        Child.java(options)
            .arguments(DeterminismTest.class.getName())
            .separateErrors()
            .runChecked();
    return output.lines().filter(line -> line.startsWith(HASH)).toList();
  }

  private static List<String> hashes() {
    List<String> hashes = new ArrayList<>();
    for (long seed = FIRST; seed <= LAST; seed++) {
      SimulationResult run = Simulation.run(Swarm.of(EngineName.RAFT).scenario(seed));
      hashes.add(HASH + run.hash() + " " + run.events() + " " + run.failure().isPresent());
    }
    return hashes;
  }

  public static void main(String[] arguments) {
    System.out.println(String.join("\n", hashes()));
  }
}
