package io.quorate.simulator.commit;

import java.util.List;
import java.util.Locale;

/// The verdict on a simulated transaction.
///
/// @param reasons the problems, for the last three kinds
public record CommitVerdict(Kind kind, List<String> reasons) {
  public CommitVerdict {
    reasons = List.copyOf(reasons);
  }

  /// The kinds of verdicts; the last one that applies counts.
  public enum Kind {
    /// All processes that know the outcome have committed.
    COMMITTED,
    /// The transaction was aborted or never began.
    ABORTED,
    /// A running process cannot learn the outcome before others restart.
    BLOCKED,
    /// A resource has not followed the decision, and this was reported.
    DAMAGED,
    /// One of the rules is broken.
    INCONSISTENT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  public String toString() {
    return reasons.isEmpty() ? kind.toString() : kind + ": " + String.join("; ", reasons);
  }
}
