package io.quorate.workloads;

import java.util.Locale;

/// What became of a promise.
///
/// @param answers how many requests succeeded
/// @param unknown how many requests have an unknown outcome
/// @param explanation why the promise is broken or undecided; empty if it was kept
public record Judgement(
    String workload,
    String promise,
    Verdict verdict,
    long answers,
    long unknown,
    String explanation) {
  /// The judgement of a workload whose clients have ended. Without answers, nothing was kept.
  public static Judgement of(Workload workload) {
    return workload.answers() == 0
        ? new Judgement(
            workload.name(), workload.promise(), Verdict.UNDECIDED, 0, 0, "no request was answered")
        : workload.judge();
  }

  /// The judgement of a promise that is no consistency model.
  ///
  /// @param broken why it is broken, or empty
  static Judgement of(Workload workload, long unknown, String broken) {
    return new Judgement(
        workload.name(),
        workload.promise(),
        broken.isEmpty() ? Verdict.KEPT : Verdict.BROKEN,
        workload.answers(),
        unknown,
        broken);
  }

  /// The judgement of two histories of a workload.
  public Judgement and(Judgement next) {
    return new Judgement(
        workload,
        promise,
        verdict.compareTo(next.verdict) < 0 ? next.verdict : verdict,
        answers + next.answers,
        unknown + next.unknown,
        (explanation + "\n" + next.explanation).strip());
  }

  /// The worst is the last.
  public enum Verdict {
    KEPT,
    UNDECIDED,
    BROKEN;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
