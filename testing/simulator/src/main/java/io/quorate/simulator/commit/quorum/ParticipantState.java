package io.quorate.simulator.commit.quorum;

/// The states of a participant in the paper, except q, in which it has not voted.
public enum ParticipantState {
  /// W
  WAITING,
  /// PC
  PRE_COMMITTED,
  /// PA
  PRE_ABORTED,
  /// C
  COMMITTED,
  /// A
  ABORTED;

  @Override
  public String toString() {
    return switch (this) {
      case WAITING -> "waiting";
      case PRE_COMMITTED -> "pre-committed";
      case PRE_ABORTED -> "pre-aborted";
      case COMMITTED -> "committed";
      case ABORTED -> "aborted";
    };
  }
}
