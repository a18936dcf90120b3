package io.quorate.verify;

import io.quorate.cli.Table;
import io.quorate.workloads.Judgement;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a trial has shown.
///
/// @param system the servers
/// @param seconds how long the clients have worked
/// @param seed makes the same plan again
/// @param faults what has happened, in order
/// @param unavailable the faults that were asked for and cannot be caused here
/// @param storage only for servers of Quorate that the trial has started
record Report(
    String system,
    long seconds,
    long seed,
    List<PastFault> faults,
    List<String> unavailable,
    List<Judgement> workloads,
    @Nullable StorageActivity storage) {
  Report(
      String system,
      long seconds,
      long seed,
      List<PastFault> faults,
      List<String> unavailable,
      List<Judgement> workloads) {
    this(system, seconds, seed, faults, unavailable, workloads, null);
  }

  Report with(StorageActivity activity) {
    return new Report(system, seconds, seed, faults, unavailable, workloads, activity);
  }

  /// @param fromMillis since the clients have started, as `toMillis`
  record PastFault(String fault, String description, long fromMillis, long toMillis) {
    PastFault later(long millis) {
      return new PastFault(fault, description, fromMillis + millis, toMillis + millis);
    }
  }

  /// This trial and the next one with the same servers.
  Report then(Report next) {
    List<PastFault> all = new ArrayList<>(faults);
    next.faults.forEach(each -> all.add(each.later(seconds * 1000)));
    List<Judgement> judgements = new ArrayList<>(next.workloads);
    for (Judgement each : workloads) {
      judgements.replaceAll(
          other -> other.workload().equals(each.workload()) ? each.and(other) : other);
    }
    return new Report(system, seconds + next.seconds, seed, all, unavailable, judgements);
  }

  int exitCode() {
    Judgement.Verdict worst =
        workloads.stream()
            .map(Judgement::verdict)
            .max(Comparator.naturalOrder())
            .orElse(Judgement.Verdict.KEPT);
    return switch (worst) {
      case KEPT -> 0;
      case BROKEN -> 1;
      case UNDECIDED -> 2;
    };
  }

  void print(PrintWriter out) {
    Table table = new Table("workload", "promise", "answers", "unknown", "verdict");
    workloads.forEach(each ->
        table.row(
            each.workload(),
            each.promise(),
            "%,d".formatted(each.answers()),
            "%,d".formatted(each.unknown()),
            each.verdict().word()));
    table.print(out);
    if (storage != null) {
      out.println();
      out.println(storage.sentence());
    }
    for (Judgement each : workloads) {
      if (!each.explanation().isEmpty()) {
        out.println();
        out.println(each.workload() + ":");
        each.explanation().lines().forEach(line -> out.println("  " + line));
      }
    }
  }
}
