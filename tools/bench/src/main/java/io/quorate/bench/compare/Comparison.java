package io.quorate.bench.compare;

import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The result of a comparison: for each workload and metric the quantiles over all rounds, and the
/// ratio of the medians, ours to theirs.
///
/// @param verdicts empty unless the comparison is [#judged]
record Comparison(Setting setting, StartUp startUp, List<Result> results, List<Verdict> verdicts)
    implements ComparisonCommand.Report {
  static Comparison of(Setting setting, StartUp startUp, List<Result> results) {
    return new Comparison(setting, startUp, results, List.of());
  }

  record Setting(
      ComparedServer ours,
      ComparedServer theirs,
      int nodes,
      int processors,
      int rounds,
      long requestsPerRound,
      long warmUpRequests,
      long theirWarmUpRequests,
      int valueSize,
      int storeRounds,
      long storePuts,
      long storeKeys) {}

  /// In seconds.
  record StartUp(Quantiles ours, Quantiles theirs, double ratio) {
    static StartUp of(List<Double> ourSeconds, List<Double> theirSeconds) {
      Quantiles ours = Quantiles.of(ourSeconds);
      Quantiles theirs = Quantiles.of(theirSeconds);
      return new StartUp(ours, theirs, ours.median() / theirs.median());
    }
  }

  /// @param ratios of the medians
  /// @param roundRatios the quantiles of the ratios of single rounds
  record Result(
      String workload,
      int clients,
      int connections,
      int rounds,
      Map<Metric, Quantiles> ours,
      Map<Metric, Quantiles> theirs,
      Map<Metric, Double> ratios,
      Map<Metric, Quantiles> roundRatios) {
    static Result of(
        Workload workload,
        List<Map<Metric, Double>> ourRounds,
        List<Map<Metric, Double>> theirRounds) {
      Map<Metric, Quantiles> ours = Rounds.spreads(ourRounds);
      Map<Metric, Quantiles> theirs = Rounds.spreads(theirRounds);
      return new Result(
          workload.name(),
          workload.clients(),
          workload.connections(),
          ourRounds.size(),
          ours,
          theirs,
          Rounds.ratios(ours, theirs),
          Rounds.spreads(
              IntStream.range(0, ourRounds.size())
                  .mapToObj(i -> divide(ourRounds.get(i), theirRounds.get(i)))
                  .toList()));
    }

    /// Leaves out metrics that are missing or zero on either side.
    private static Map<Metric, Double> divide(
        Map<Metric, Double> ours, Map<Metric, Double> theirs) {
      Map<Metric, Double> ratios = new TreeMap<>();
      ours.forEach((metric, value) -> {
        double other = theirs.getOrDefault(metric, 0.0);
        if (value > 0 && other > 0) {
          ratios.put(metric, value / other);
        }
      });
      return ratios;
    }
  }

  /// This comparison with the verdicts of the [RegressionRule].
  Comparison judged() {
    return new Comparison(
        setting,
        startUp,
        results,
        results.stream().flatMap(result -> RegressionRule.judge(result).stream()).toList());
  }

  @Override
  public boolean passes() {
    return verdicts.stream().allMatch(Verdict::passes);
  }

  @Override
  public void print(PrintWriter out) {
    String nodes = setting.nodes() == 1 ? "one node" : "three nodes";
    out.printf(
        "%s and %s, %s each on the same %d processors and the same disk.%n",
        setting.ours(), setting.theirs(), nodes, setting.processors());
    out.printf(
        "Medians of %d rounds unless stated, with the lowest and the highest; ratios are %s's to"
            + " %s's.%n",
        setting.rounds(), setting.ours().name(), setting.theirs().name());
    out.println(warmUp());
    Table start = ComparedServer.table(nodes + " until ready", setting.ours(), setting.theirs());
    start.row(
        "seconds",
        Rounds.text(startUp.ours(), "%.2f"::formatted),
        Rounds.text(startUp.theirs(), "%.2f"::formatted),
        Metric.ratio(startUp.ratio()));
    start.print(out);
    results.forEach(result -> print(result, out));
    if (!verdicts.isEmpty()) {
      Verdict.print(verdicts, out);
    }
  }

  /// Memory depends on the number of puts.
  private String warmUp() {
    return "Unmeasured requests before each workload but store: %,d to %s, %,d to %s."
        .formatted(
            setting.warmUpRequests(),
            setting.ours().name(),
            setting.theirWarmUpRequests(),
            setting.theirs().name());
  }

  private void print(Result result, PrintWriter out) {
    switch (result.workload()) {
      case Workload.STORE -> print(result, storeTitle(), Metric.OF_STORE, out);
      case Workload.KUBERNETES ->
          print(
              result,
              "kubernetes, %d updates/s with mTLS, rounds: %d"
                  .formatted(KubernetesWorkload.RATE, result.rounds()),
              Metric.OF_KUBERNETES,
              out);
      case Workload.NODE_LEASES ->
          print(
              result,
              "node-leases, a watcher at each node, mTLS, rounds: " + result.rounds(),
              Metric.OF_NODE_LEASES,
              out);
      default -> print(result, loadTitle(result), Metric.OF_LOAD, out);
    }
  }

  private void print(Result result, String title, Set<Metric> metrics, PrintWriter out) {
    Table table = ComparedServer.table(title, setting.ours(), setting.theirs());
    for (Metric metric : metrics) {
      Double ratio = result.ratios().get(metric);
      table.row(
          metric.label(),
          Rounds.text(result.ours().get(metric), metric),
          Rounds.text(result.theirs().get(metric), metric),
          ratio == null ? "-" : Metric.ratio(ratio));
    }
    table.print(out);
  }

  private String loadTitle(Result result) {
    return "%s, %,d client%s, %d-byte values%s"
        .formatted(
            result.workload().replace("-1", ""),
            result.clients(),
            result.clients() == 1 ? "" : "s on %d connections".formatted(result.connections()),
            setting.valueSize(),
            result.rounds() == setting.rounds() ? "" : ", %d rounds".formatted(result.rounds()));
  }

  private String storeTitle() {
    return "store, %,d puts of %d bytes to %,d keys, rounds: %d"
        .formatted(
            setting.storePuts(), setting.valueSize(), setting.storeKeys(), setting.storeRounds());
  }
}
