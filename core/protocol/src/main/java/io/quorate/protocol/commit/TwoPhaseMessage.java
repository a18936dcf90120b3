package io.quorate.protocol.commit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import java.util.List;

/// The messages of two-phase commit, with or without a decision log.
public sealed interface TwoPhaseMessage extends CommitMessage {
  /// Phase 1: asks a participant to do this work, and to vote.
  record Prepare(List<NodeId> participants, Bytes work) implements TwoPhaseMessage {
    public Prepare {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "Prepare";
    }
  }

  record Voted(Vote vote) implements TwoPhaseMessage {
    @Override
    public String toString() {
      return "Vote " + vote;
    }
  }

  /// Phase 2, or the answer to an inquiry: the outcome.
  record Decide(CommitOutcome outcome) implements TwoPhaseMessage {
    @Override
    public String toString() {
      return "Decide " + outcome;
    }
  }

  /// The participant has applied the commit. It will not inquire any more.
  record Acknowledge() implements TwoPhaseMessage {
    @Override
    public String toString() {
      return "Acknowledge";
    }
  }

  /// Asks for the outcome.
  record Inquire() implements TwoPhaseMessage {
    @Override
    public String toString() {
      return "Inquire";
    }
  }

  /// Answers an inquiry: the participant has voted Yes and does not know the outcome.
  record InDoubt() implements TwoPhaseMessage {
    @Override
    public String toString() {
      return "InDoubt";
    }
  }
}
