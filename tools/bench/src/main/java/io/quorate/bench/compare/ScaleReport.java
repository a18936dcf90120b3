package io.quorate.bench.compare;

import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The result of `quorate bench scale`. Ratios refer to the first cluster.
record ScaleReport(Setting setting, List<Cluster> clusters) {
  record Setting(
      int processors,
      int keyspaces,
      int clients,
      long requestsPerRound,
      long warmUpPerServer,
      boolean anyMember) {}

  /// What one server has spent in a round, divided by the puts of the whole cluster.
  ///
  /// @param cpuMicros of all threads, including `compilerMicros`
  /// @param storedBytes the growth of the bytes in use of its replicas
  record ServerCost(double cpuMicros, double compilerMicros, double storedBytes, double logSyncs) {
    double servingMicros() {
      return cpuMicros - compilerMicros;
    }
  }

  record Round(double requestsPerSecond, long failed, List<ServerCost> servers) {
    DoubleStream costs(ToDoubleFunction<ServerCost> cost) {
      return servers.stream().mapToDouble(cost);
    }
  }

  /// @param replicasMax of one server, after the last round; `leadersMax` likewise
  record Cluster(int servers, long replicasMax, long leadersMax, List<Round> rounds) {
    /// The median of the highest cost of each round.
    double busiest(ToDoubleFunction<ServerCost> cost) {
      return median(round -> round.costs(cost).max().orElseThrow());
    }

    double total(ToDoubleFunction<ServerCost> cost) {
      return median(round -> round.costs(cost).sum());
    }

    double median(ToDoubleFunction<Round> figure) {
      return Quantiles.of(rounds.stream().map(figure::applyAsDouble).toList()).median();
    }

    long failed() {
      return rounds.stream().mapToLong(Round::failed).sum();
    }
  }

  void print(PrintWriter out) {
    out.printf(
        "%,d clients put to %d keyspaces, at %s. All servers share %d processors and one disk.%n",
        setting.clients,
        setting.keyspaces,
        setting.anyMember ? "any member" : "their replicas",
        setting.processors);
    out.printf(
        "Medians of rounds of %,d puts, with the ratio to the first column.%n",
        setting.requestsPerRound);
    Table table = new Table(row("servers", each -> Integer.toString(each.servers)));
    table.row(
        ratios(
            "busiest server: CPU, us/put", "%,.1f", each -> each.busiest(ServerCost::cpuMicros)));
    table.row(
        ratios(
            "  without JIT compilers", "%,.1f", each -> each.busiest(ServerCost::servingMicros)));
    table.row(ratios("  stored bytes/put", "%,.0f", each -> each.busiest(ServerCost::storedBytes)));
    table.row(ratios("  replicas", "%.0f", Cluster::replicasMax));
    table.row(ratios("  leaders", "%.0f", Cluster::leadersMax));
    table.row(
        ratios(
            "all servers: CPU without JIT compilers, us/put",
            "%,.1f",
            each -> each.total(ServerCost::servingMicros)));
    table.row(ratios("  log syncs/put", "%.3f", each -> each.total(ServerCost::logSyncs)));
    table.row(
        ratios("puts/s on this machine", "%,.0f", each -> each.median(Round::requestsPerSecond)));
    table.row(row("failed puts", each -> Long.toString(each.failed())));
    table.print(out);
  }

  private String[] ratios(String label, String format, ToDoubleFunction<Cluster> figure) {
    double first = figure.applyAsDouble(clusters.getFirst());
    return row(
        label,
        each -> {
          double value = figure.applyAsDouble(each);
          return "%s (%s)"
              .formatted(format.formatted(value), first > 0 ? Metric.ratio(value / first) : "-");
        });
  }

  private String[] row(String label, Function<Cluster, String> cell) {
    return Stream.concat(Stream.of(label), clusters.stream().map(cell)).toArray(String[]::new);
  }
}
