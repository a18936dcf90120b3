package io.quorate.simulator.commit.quorum;

import io.quorate.protocol.commit.CommitMessage;

/// The messages of E3PC, besides those of two-phase commit.
public sealed interface QuorumMessage extends CommitMessage {
  /// Asks to pre-commit or to pre-abort.
  ///
  /// @param state one of these two
  record Attempt(Election by, ParticipantState state) implements QuorumMessage {
    @Override
    public String toString() {
      return (state == ParticipantState.PRE_COMMITTED ? "PreCommit " : "PreAbort ") + by;
    }
  }

  record Attempted(Election by) implements QuorumMessage {
    @Override
    public String toString() {
      return "Attempted " + by;
    }
  }

  /// Asks a participant to obey this coordinator from now on, and to report its state.
  record Elect(Election by) implements QuorumMessage {
    @Override
    public String toString() {
      return "Elect " + by;
    }
  }

  record Elected(Election by, ParticipantState state, Election lastAttempt)
      implements QuorumMessage {
    @Override
    public String toString() {
      return "Elected %s, %s attempt=%s".formatted(by, state, lastAttempt);
    }
  }

  /// Refuses: the participant obeys a coordinator with a higher number.
  record Deposed(Election by) implements QuorumMessage {
    @Override
    public String toString() {
      return "Deposed by " + by;
    }
  }
}
