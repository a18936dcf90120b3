package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.compare.ScaleReport.Cluster;
import io.quorate.bench.compare.ScaleReport.Round;
import io.quorate.bench.compare.ScaleReport.ServerCost;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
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
}
