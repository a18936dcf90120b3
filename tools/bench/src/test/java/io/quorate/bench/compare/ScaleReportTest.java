package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.ScaleReport.Cluster;
import io.quorate.bench.compare.ScaleReport.Round;
import io.quorate.bench.compare.ScaleReport.ServerCost;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScaleReportTest {
  @Test
  void each_figure_is_that_of_the_server_where_it_is_highest() {
    Cluster small = cluster(new ServerCost(100, 20, 300, 0));
    Cluster large = cluster(new ServerCost(70, 50, 120, 0), new ServerCost(45, 5, 90, 0));
    StringWriter text = new StringWriter();

    new ScaleReport(new ScaleReport.Setting(2, 18, 972, 1000, 0, false), List.of(small, large))
        .print(new PrintWriter(text));

    assertThat(text.toString())
        .containsSubsequence(
            "CPU",
            "70.0 (0.70)",
            "without JIT",
            "40.0 (0.50)",
            "stored",
            "120 (0.40)",
            "all servers",
            "60.0 (0.75)")
        .doesNotContain("NaN");
  }

  private static Cluster cluster(ServerCost... servers) {
    return new Cluster(servers.length, 1, 1, List.of(new Round(1, 0, List.of(servers))));
  }

  @Test
  void only_compiler_threads_have_compiler_time() {
    String numbers = " S 1 7 7 0 -1 4194368 900 0 0 0 250 30 0 0 20 0 31 0";

    assertThat(CompilerTime.parseTicks("9 (C2 CompilerThre)" + numbers)).isEqualTo(280);
    assertThat(CompilerTime.parseTicks("9 (GC Thread#0)" + numbers)).isZero();
  }

  @Test
  void a_compiler_thread_that_ends_takes_no_time_back() {
    var before = new CompilerTime(Map.of(Path.of("stays"), 10L, Path.of("ends"), 500L));
    var after = new CompilerTime(Map.of(Path.of("stays"), 13L, Path.of("begins"), 2L));

    assertThat(after.since(before)).hasMillis(50);
  }
}
