package io.quorate.bench.compare;

import io.quorate.bench.compare.Verdict.Finding;
import io.quorate.bench.load.Quantiles;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether our side of a comparison is clearly worse than the other.
///
/// The rule judges the ratios of single rounds, ours to theirs. Both sides of a round run within
/// seconds, so a drift of the machine cancels out. A cost is a regression if the median of these
/// ratios is above 1.15 and their lower quartile is above 1, which means that we were worse in at
/// least three of four rounds.
///
/// Throughput and latency are not judged: on a shared machine they vary much more than costs. The
/// exception is the median of a single client of ZooKeeper's port, which leaves the machine idle.
final class RegressionRule {
  static final int TOLERANCE_PERCENT = 15;

  /// With fewer rounds, the quartiles say too little about the spread.
  static final int ROUNDS_MIN = 5;

  private static final double LIMIT = (100 + TOLERANCE_PERCENT) / 100.0;

  /// Above this median, noise may have caused a regression or hidden one.
  private static final double DOUBT = (1 + LIMIT) / 2;

  private RegressionRule() {}

  /// Whether more rounds may change a verdict: the median of a cost is above half of the tolerance,
  /// and at least one round is within the tolerance.
  static boolean isInDoubt(Comparison.Result result) {
    return costs(result.workload()).stream()
        .flatMap(cost -> Stream.ofNullable(result.roundRatios().get(cost)))
        .anyMatch(ratio -> ratio.median() > DOUBT && ratio.min() <= LIMIT);
  }

  /// A verdict for each cost of a workload, and one about failed requests.
  static List<Verdict> judge(Comparison.Result result) {
    List<Verdict> verdicts = new ArrayList<>();
    for (Metric cost : costs(result.workload())) {
      Quantiles ratio = result.roundRatios().get(cost);
      verdicts.add(new Verdict(result.workload(), cost, ratio, ofRatio(ratio)));
    }
    Metric failed = Metric.failedRequests;
    Finding failures = ofFailures(result.ours().get(failed), result.theirs().get(failed));
    verdicts.add(new Verdict(result.workload(), failed, null, failures));
    return verdicts;
  }

  private static List<Metric> costs(String name) {
    return ZooKeeperComparison.workload(name)
        .map(each -> List.of(each.single() ? Metric.p50Millis : Metric.nodesCpuMicrosPerRequest))
        .orElseGet(() -> costs(Workload.parse(name)));
  }

  /// Other workloads write almost nothing per request, so the ratio of their bytes is noise.
  private static List<Metric> costs(Workload workload) {
    return workload.writesKeys()
        ? List.of(
            Metric.nodesCpuMicrosPerRequest,
            Metric.writtenBytesPerRequest,
            Metric.residentMegabytes)
        : List.of(Metric.nodesCpuMicrosPerRequest, Metric.residentMegabytes);
  }

  private static Finding ofRatio(@Nullable Quantiles ratio) {
    if (ratio == null) {
      return Finding.missing;
    }
    if (ratio.median() <= LIMIT) {
      return Finding.ok;
    }
    return ratio.p25() > 1 ? Finding.regression : Finding.withinSpread;
  }

  /// A failed request costs less or more than a successful one, so it spoils the figures of either
  /// side.
  private static Finding ofFailures(@Nullable Quantiles ours, @Nullable Quantiles theirs) {
    if (ours == null || theirs == null) {
      return Finding.missing;
    }
    return ours.max() > 0 || theirs.max() > 0 ? Finding.requestsFailed : Finding.ok;
  }
}
