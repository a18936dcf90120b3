package io.quorate.simulator.commit;

import java.util.stream.Stream;

/// The vote of a participant.
public enum PlannedVote {
  YES("yes"),
  NO("no"),
  /// Three-phase commit asks twice: the participant first says that it can commit, and then votes
  /// No. In the other protocols it votes No.
  LATE_NO("late-no");

  private final String word;

  PlannedVote(String word) {
    this.word = word;
  }

  /// Its name on the command line.
  public String word() {
    return word;
  }

  /// @throws IllegalArgumentException with the list of votes
  public static PlannedVote of(String word) {
    return Stream.of(values())
        .filter(each -> each.word.equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "vote '%s' is invalid: expected yes, no or late-no".formatted(word)));
  }
}
