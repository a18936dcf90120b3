package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.ThreadTime.Kind;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadTimeTest {
  private static final String NUMBERS = " S 1 7 7 0 -1 4194368 900 0 0 0 250 30 0 0 20 0 31 0";

  @Test
  void only_compiler_threads_have_compiler_time() {
    assertThat(ThreadTime.parseTicks(Kind.COMPILER, "9 (C2 CompilerThre)" + NUMBERS)).hasValue(280);
    assertThat(ThreadTime.parseTicks(Kind.COMPILER, "9 (GC Thread#0)" + NUMBERS)).isEmpty();
  }

  @Test
  void the_thread_of_the_node_is_found_by_its_whole_name() {
    assertThat(ThreadTime.parseTicks(Kind.NODE, "9 (node)" + NUMBERS)).hasValue(280);
    assertThat(ThreadTime.parseTicks(Kind.NODE, "9 (other-node)" + NUMBERS)).isEmpty();
  }

  @Test
  void a_thread_that_ends_takes_no_time_back() {
    var before = new ThreadTime(Map.of(Path.of("stays"), 10L, Path.of("ends"), 500L));
    var after = new ThreadTime(Map.of(Path.of("stays"), 13L, Path.of("begins"), 2L));

    assertThat(after.since(before)).hasMillis(50);
  }

  @Test
  void a_server_without_such_a_thread_has_no_cost_instead_of_zero() {
    var none = new ThreadTime(Map.of());
    var one = new ThreadTime(Map.of(Path.of("node"), 3L));
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);

    none.putCostSince(none, 100, Metric.compilersCpuMicros, sample);
    one.putCostSince(none, 100, Metric.nodeThreadsCpuMicrosPerRequest, sample);

    assertThat(sample).isEqualTo(Map.of(Metric.nodeThreadsCpuMicrosPerRequest, 300.0));
  }
}
