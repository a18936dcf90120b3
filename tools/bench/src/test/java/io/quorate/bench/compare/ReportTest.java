package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.load.LoadReport;
import io.quorate.cli.Json;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

/// Results, for people and for programs.
class ReportTest {
  private static final Comparison.Setting SETTING =
      new Comparison.Setting(
          new ComparedServer("Quorate", "0.1"),
          new ComparedServer("etcd", "3.6"),
          3,
          2,
          3,
          1000,
          6000,
          1000,
          256,
          1,
          5000,
          100);

  private static final Comparison COMPARISON =
      Comparison.of(
          SETTING,
          Comparison.StartUp.of(List.of(0.9, 1.0, 1.1), List.of(0.5, 0.5, 0.5)),
          List.of(
              Comparison.Result.of(
                  Workload.parse("put"),
                  List.of(
                      Map.of(Metric.requestsPerSecond, 30_000.0, Metric.failedRequests, 0.0),
                      Map.of(Metric.requestsPerSecond, 31_000.0, Metric.failedRequests, 0.0),
                      Map.of(Metric.requestsPerSecond, 29_000.0, Metric.failedRequests, 0.0)),
                  List.of(
                      Map.of(Metric.requestsPerSecond, 15_000.0, Metric.syncsPerRequest, 0.1),
                      Map.of(Metric.requestsPerSecond, 15_000.0),
                      Map.of(Metric.requestsPerSecond, 15_000.0, Metric.syncsPerRequest, 0.1)))));

  @Test
  void a_table_is_as_wide_as_its_content() {
    Table table = new Table("animal", "legs");
    table.row("centipede", "30");
    table.row("ant", "6");

    assertThat(printed(table::print))
        .isEqualTo(
            """

            animal     legs
            ---------------
            centipede    30
            ant           6
            """);
    assertThatThrownBy(() -> table.row("snake")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void the_report_compares_medians() {
    assertThat(printed(COMPARISON::print))
        .contains("Quorate 0.1 and etcd 3.6, three nodes each", "ratios are Quorate's to etcd's")
        .containsPattern("throughput, requests/s +30,000 \\(29,000 to 31,000\\) +15,000 +2.00")
        .containsPattern("seconds +1.00 \\(0.90 to 1.10\\) +0.50 +2.00");
  }

  @Test
  void the_report_tells_how_much_data_each_side_has() {
    assertThat(printed(COMPARISON::print))
        .contains("before each workload but store: 6,000 to Quorate, 1,000 to etcd.");
  }

  @Test
  void a_store_has_metrics_of_its_own() {
    Map<Metric, Double> round = Map.of(Metric.ownMegabytes, 300.0, Metric.writtenPerByte, 6.0);
    Comparison.Result store =
        Comparison.Result.of(Workload.parse("store"), List.of(round), List.of(round));
    Comparison comparison = Comparison.of(SETTING, COMPARISON.startUp(), List.of(store));

    assertThat(printed(comparison::print))
        .contains("store, 5,000 puts of 256 bytes to 100 keys")
        .containsPattern("without pages of mapped files, MB +300 +300 +1.00")
        .containsPattern("per byte put +6.00 +6.00 +1.00")
        .doesNotContain("throughput");
  }

  @Test
  void a_missing_metric_is_shown_as_a_dash() {
    assertThat(printed(COMPARISON::print))
        .containsPattern("log syncs of all nodes, per request +- +- +-")
        .containsPattern("failed requests +0 +- +-");
  }

  @Test
  void the_json_report_contains_all_metrics() {
    String json = Json.pretty(COMPARISON);

    assertThat(Json.read(json, Comparison.class)).isEqualTo(COMPARISON);
    assertThat(json).contains("\"requestsPerSecond\"", "\"median\"", "\"ratios\"");
  }

  @Test
  void a_judged_report_ends_with_the_verdicts() {
    Comparison worse = judged(140, 150, 170);

    assertThat(worse.passes()).isFalse();
    assertThat(printed(worse::print))
        .containsPattern("range: CPU of all nodes, us/request +1.50 +1.45 to 1.60 +REGRESSION")
        .containsPattern("range: memory of all nodes, MB +1.00 +1.00 to 1.00 +ok")
        .endsWith("Failed: 1 of 3 checks.\n");
    assertThat(Json.read(Json.pretty(worse), Comparison.class)).isEqualTo(worse);
    assertThat(Json.line(worse)).contains("\"finding\":\"regression\"", "\"p25\"");

    Comparison equal = judged(95, 100, 110);
    assertThat(equal.passes()).isTrue();
    assertThat(printed(equal::print)).contains("Passed: no cost is more than 15 % higher");
  }

  @Test
  void a_workload_with_further_rounds_tells_their_number() {
    assertThat(printed(judged(90, 120, 130, 100, 95, 105)::print)).contains("values, 6 rounds");
    assertThat(printed(judged(90, 100, 110)::print)).doesNotContain("values, 3 rounds");
  }

  @Test
  void a_report_without_verdicts_passes() {
    assertThat(COMPARISON.passes()).isTrue();
    assertThat(printed(COMPARISON::print)).doesNotContain("verdict", "Passed");
  }

  /// The other side takes 100 us in each round.
  private static Comparison judged(double... ourMicros) {
    Comparison.Result result =
        Comparison.Result.of(
            Workload.parse("range"),
            DoubleStream.of(ourMicros).mapToObj(ReportTest::round).toList(),
            Collections.nCopies(ourMicros.length, round(100)));
    return Comparison.of(SETTING, COMPARISON.startUp(), List.of(result)).judged();
  }

  private static Map<Metric, Double> round(double cpuMicros) {
    return Map.of(
        Metric.nodesCpuMicrosPerRequest,
        cpuMicros,
        Metric.residentMegabytes,
        500.0,
        Metric.failedRequests,
        0.0);
  }

  @Test
  void the_failover_report_compares_gaps() {
    FailoverReport failover =
        FailoverReport.of(
            new FailoverReport.Setting(
                new ComparedServer("Multi-Paxos", ""),
                new ComparedServer("Raft", ""),
                2,
                3,
                100,
                1000,
                6,
                100),
            List.of(900.0, 1000.0, 1100.0),
            List.of(1000.0, 2000.0, 3000.0));

    assertThat(printed(failover::print))
        .contains("Multi-Paxos and Raft, three nodes each")
        .containsPattern("ms without writes +Multi-Paxos +Raft +ratio")
        .containsPattern("median +1,000 +2,000 +0.50")
        .containsPattern("max +1,100 +3,000 +0.37");
    assertThat(Json.read(Json.line(failover), FailoverReport.class)).isEqualTo(failover);
  }

  @Test
  void the_load_report_counts_failures_by_reason() {
    LoadReport report =
        new LoadReport(
            "put",
            2,
            1,
            90,
            10,
            Map.of("UNAVAILABLE: etcdserver: no leader", 10L),
            0,
            0.5,
            180,
            new LoadReport.LatencyMicros(1000, 1000, 2000, 3000, 4000, 5000),
            12.3);

    assertThat(printed(report::print))
        .contains("100 requests in 0.50 s by 2 clients on 1 connections", "180 requests/s")
        .contains("p99 3.00 ms", "12.3 us")
        .containsPattern("failed +10\n +10  UNAVAILABLE: etcdserver: no leader");
    assertThat(Json.read(Json.line(report), LoadReport.class)).isEqualTo(report);
    assertThat(Json.line(report)).doesNotContain("\n");
  }

  private static String printed(Consumer<PrintWriter> report) {
    StringWriter text = new StringWriter();
    report.accept(new PrintWriter(text, true));
    return text.toString();
  }
}
