package io.quorate.bench.compare;

import io.quorate.bench.load.Quantiles;
import io.quorate.cli.Table;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the [RegressionRule] says about one metric of one workload.
///
/// @param ratio of the single rounds, ours to theirs; null if the metric is missing or is no cost
record Verdict(String workload, Metric metric, @Nullable Quantiles ratio, Finding finding) {
  /// The names of the constants are used in JSON.
  enum Finding {
    ok("ok"),
    withinSpread("ok, within the spread"),
    regression("REGRESSION"),
    missing("NOT MEASURED"),
    requestsFailed("REQUESTS FAILED");

    private final String label;

    Finding(String label) {
      this.label = label;
    }
  }

  boolean passes() {
    return finding == Finding.ok || finding == Finding.withinSpread;
  }

  /// Prints a table of verdicts and their sum.
  static void print(List<Verdict> verdicts, PrintWriter out) {
    Table table = new Table("ratios of single rounds", "median", "quartiles", "verdict");
    for (Verdict verdict : verdicts) {
      Quantiles ratio = verdict.ratio();
      table.row(
          verdict.workload() + ": " + verdict.metric().label(),
          ratio == null ? "-" : Metric.ratio(ratio.median()),
          ratio == null ? "-" : Metric.ratio(ratio.p25()) + " to " + Metric.ratio(ratio.p75()),
          verdict.finding().label);
    }
    table.print(out);
    out.println();
    long failed = verdicts.stream().filter(verdict -> !verdict.passes()).count();
    out.println(
        failed == 0
            ? "Passed: no cost is more than %d %% higher beyond the spread."
                .formatted(RegressionRule.TOLERANCE_PERCENT)
            : "Failed: %d of %d checks.".formatted(failed, verdicts.size()));
  }
}
