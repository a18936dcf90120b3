package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.testsupport.SlowTest;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// One JVM runs thousands of seeds, and an application may start and close many nodes.
class FinishedRunTest {
  private static final int COLLECTIONS_MAX = 20;

  @SlowTest
  @Test
  void nothing_keeps_the_servers_of_a_finished_run_in_memory() throws InterruptedException {
    WeakReference<?> trace = run();

    for (int i = 0; i < COLLECTIONS_MAX && !trace.refersTo(null); i++) {
      System.gc();
      Thread.sleep(50); // the cleaner of the files runs on a thread of its own
    }

    assertThat(trace.refersTo(null)).as("the run has been collected").isTrue();
  }

  /// Returns the trace, which each server of the run refers to.
  private static WeakReference<?> run() {
    List<WeakReference<?>> traces = new ArrayList<>();
    Scenario scenario = GrayFailuresTest.scenario(Set.of(), 3, 1, EngineName.RAFT, 1);
    GrayWorld cluster =
        new GrayWorld(scenario, false, List.of(), trace -> traces.add(new WeakReference<>(trace)));
    assertThat(cluster.run().failure()).isEmpty();
    return traces.getFirst();
  }
}
