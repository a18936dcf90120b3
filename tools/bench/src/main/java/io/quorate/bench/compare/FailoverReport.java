package io.quorate.bench.compare;

import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The times without writes after leader crashes, in milliseconds.
///
/// @param ratio of the medians, ours to theirs
record FailoverReport(
    Setting setting,
    Quantiles ours,
    Quantiles theirs,
    double ratio,
    List<Double> ourGaps,
    List<Double> theirGaps)
    implements ComparisonCommand.Report {
  record Setting(
      ComparedServer ours,
      ComparedServer theirs,
      int processors,
      int kills,
      int heartbeatMillis,
      int electionMillis,
      int clients,
      int deadlineMillis) {}

  FailoverReport {
    ourGaps = List.copyOf(ourGaps);
    theirGaps = List.copyOf(theirGaps);
  }

  static FailoverReport of(Setting setting, List<Double> ourGaps, List<Double> theirGaps) {
    Quantiles ours = Quantiles.of(ourGaps);
    Quantiles theirs = Quantiles.of(theirGaps);
    return new FailoverReport(
        setting, ours, theirs, ours.median() / theirs.median(), ourGaps, theirGaps);
  }

  @Override
  public void print(PrintWriter out) {
    out.printf(
        "%s and %s, three nodes each on the same %d processors.%n",
        setting.ours(), setting.theirs(), setting.processors());
    out.printf(
        "Heartbeat interval %d ms, election timeout %d ms; %d leaders killed on each side.%n",
        setting.heartbeatMillis(), setting.electionMillis(), setting.kills());
    Table table = ComparedServer.table("ms without writes", setting.ours(), setting.theirs());
    row(table, "min", Quantiles::min);
    row(table, "median", Quantiles::median);
    row(table, "p90", Quantiles::p90);
    row(table, "max", Quantiles::max);
    table.print(out);
  }

  private void row(Table table, String name, ToDoubleFunction<Quantiles> value) {
    double our = value.applyAsDouble(ours);
    double their = value.applyAsDouble(theirs);
    table.row(name, "%,.0f".formatted(our), "%,.0f".formatted(their), Metric.ratio(our / their));
  }
}
