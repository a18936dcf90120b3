package io.quorate.bench.compare;

import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of a [TenantWorkload] other than `idle`.
///
/// @param toFewest each cluster to the one of the same server that has the fewest tenants
/// @param toRivals each cluster of our server to those of other servers with as many tenants
/// @param violations why the comparison fails; empty without a limit
record TenantComparison(
    Setting setting,
    List<Side> sides,
    List<Ratios> toFewest,
    List<Ratios> toRivals,
    List<String> violations)
    implements ComparisonCommand.Report {
  /// @param memory the value of `QUORATE_MEMORY`
  /// @param cpuLimit the highest ratio of the CPU per update that passes
  record Setting(
      TenantWorkload workload,
      int processors,
      int rounds,
      int seconds,
      int warmUpUpdates,
      String memory,
      @Nullable Double cpuLimit) {}

  /// One cluster.
  record Side(ComparedServer server, int tenants, Map<Metric, Quantiles> figures) {}

  /// The medians of one cluster, divided by those of another.
  record Ratios(
      ComparedServer server,
      int tenants,
      ComparedServer otherServer,
      int otherTenants,
      Map<Metric, Double> ratios) {
    static Ratios of(Side side, Side other) {
      return new Ratios(
          side.server,
          side.tenants,
          other.server,
          other.tenants,
          Rounds.ratios(side.figures, other.figures));
    }

    private String heading() {
      return server.equals(otherServer)
          ? "%s, %d to %d".formatted(server.name(), tenants, otherTenants)
          : "%d, to %s".formatted(tenants, otherServer.name());
    }
  }

  /// @param sides those of our server first
  static TenantComparison of(Setting setting, List<Side> sides) {
    ComparedServer ours = sides.getFirst().server;
    int fewest = setting.workload.fewestTenants();
    List<Ratios> toFewest = new ArrayList<>();
    List<Ratios> toRivals = new ArrayList<>();
    for (Side side : sides) {
      for (Side other : sides) {
        boolean isSameServer = side.server.equals(other.server);
        if (isSameServer && side.tenants != fewest && other.tenants == fewest) {
          toFewest.add(Ratios.of(side, other));
        } else if (!isSameServer && side.server.equals(ours) && side.tenants == other.tenants) {
          toRivals.add(Ratios.of(side, other));
        }
      }
    }
    Double limit = setting.cpuLimit;
    List<String> violations = limit == null ? List.of() : violations(limit, sides, toFewest);
    return new TenantComparison(setting, sides, toFewest, toRivals, violations);
  }

  /// Judges only our server. Failed requests spoil its figures.
  private static List<String> violations(double limit, List<Side> sides, List<Ratios> toFewest) {
    ComparedServer ours = sides.getFirst().server;
    List<String> violations = new ArrayList<>();
    for (Ratios each : toFewest.stream().filter(it -> it.server.equals(ours)).toList()) {
      Double ratio = each.ratios.get(Metric.overallCpuMicros);
      if (ratio == null) {
        violations.add("the CPU of %d tenants was not measured".formatted(each.tenants));
      } else if (ratio > limit) {
        violations.add(
            "%d tenants take %.3f times the CPU per update of one; the limit is %s"
                .formatted(each.tenants, ratio, limit));
      }
    }
    for (Side side : sides.stream().filter(it -> it.server.equals(ours)).toList()) {
      Quantiles failed = side.figures.get(Metric.failedRequests);
      if (failed != null && failed.max() > 0) {
        violations.add(
            "failed requests with --tenants %d: %,.0f".formatted(side.tenants, failed.max()));
      }
    }
    return violations;
  }

  @Override
  public boolean passes() {
    return violations.isEmpty();
  }

  @Override
  public void print(PrintWriter out) {
    out.printf("%s: %s.%n", setting.workload.word(), setting.workload.description());
    out.printf(
        "All clusters share %d processors and one disk, and take turns. Quorate's memory budget: %s.%n",
        setting.processors, setting.memory);
    out.printf(
        "Medians of %d round%s%s, with the lowest and the highest.%n",
        setting.rounds,
        setting.rounds == 1 ? "" : "s",
        setting.workload == TenantWorkload.STARTS
            ? ""
            : " of %d s after a warm-up of %,d updates"
                .formatted(setting.seconds, setting.warmUpUpdates));
    for (ComparedServer server : sides.stream().map(Side::server).distinct().toList()) {
      print(
          server + ", tenants",
          sides.stream().filter(side -> side.server.equals(server)).toList(),
          side -> Integer.toString(side.tenants),
          (side, metric) -> Rounds.text(side.figures.get(metric), metric),
          out);
    }
    print("ratios by tenants", toFewest, Ratios::heading, TenantComparison::ratio, out);
    print("ratios to other servers", toRivals, Ratios::heading, TenantComparison::ratio, out);
    if (setting.cpuLimit != null) {
      out.println();
      violations.forEach(violation -> out.println("FAILED: " + violation + "."));
      if (passes()) {
        out.printf(
            "Passed: the CPU per update is at most %s times that of one tenant, and no request failed.%n",
            setting.cpuLimit);
      }
    }
  }

  private static String ratio(Ratios column, Metric metric) {
    Double ratio = column.ratios.get(metric);
    return ratio == null ? "-" : Metric.ratio(ratio);
  }

  /// Leaves out a table without columns, and rows without a figure.
  private <C> void print(
      String title,
      List<C> columns,
      Function<C, String> heading,
      BiFunction<C, Metric, String> cell,
      PrintWriter out) {
    if (columns.isEmpty()) {
      return;
    }
    Table table = new Table(row(title, columns.stream().map(heading).toList()));
    for (Metric metric : setting.workload.metrics()) {
      List<String> cells = columns.stream().map(column -> cell.apply(column, metric)).toList();
      if (!cells.stream().allMatch("-"::equals)) {
        table.row(row(metric.label(), cells));
      }
    }
    table.print(out);
  }

  private static String[] row(String label, List<String> cells) {
    return Stream.concat(Stream.of(label), cells.stream()).toArray(String[]::new);
  }
}
