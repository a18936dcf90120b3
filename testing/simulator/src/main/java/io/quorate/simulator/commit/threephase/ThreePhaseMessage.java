package io.quorate.simulator.commit.threephase;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.Vote;
import java.util.List;

/// The messages of three-phase commit.
public sealed interface ThreePhaseMessage extends CommitMessage {
  /// Phase 1: asks whether the participant could do this work.
  record CanCommit(List<NodeId> participants, Bytes work) implements ThreePhaseMessage {
    public CanCommit {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "CanCommit";
    }
  }

  record CanCommitVote(Vote vote) implements ThreePhaseMessage {
    @Override
    public String toString() {
      return "Vote " + vote;
    }
  }

  /// Phase 2: all have voted Yes. Asks the participant to do the work.
  record PreCommit() implements ThreePhaseMessage {
    @Override
    public String toString() {
      return "PreCommit";
    }
  }

  record PreCommitVote(Vote vote) implements ThreePhaseMessage {
    @Override
    public String toString() {
      return vote == Vote.YES ? "Ack" : "No";
    }
  }

  /// Phase 3, DoCommit or Abort.
  record Decide(CommitOutcome outcome) implements ThreePhaseMessage {
    @Override
    public String toString() {
      return outcome == CommitOutcome.COMMITTED ? "DoCommit" : "Abort";
    }
  }

  record Acknowledge() implements ThreePhaseMessage {
    @Override
    public String toString() {
      return "Acknowledge";
    }
  }

  /// A new coordinator asks for the participant's state.
  record StateRequest() implements ThreePhaseMessage {
    @Override
    public String toString() {
      return "StateRequest";
    }
  }

  record StateReport(ParticipantState state) implements ThreePhaseMessage {
    @Override
    public String toString() {
      return "StateReport " + state;
    }
  }

  /// The state of a participant.
  enum ParticipantState {
    /// Has answered CanCommit with Yes.
    WAITING,
    /// Has acknowledged PreCommit.
    PRE_COMMITTED,
    COMMITTED,
    ABORTED;

    @Override
    public String toString() {
      return switch (this) {
        case WAITING -> "waiting";
        case PRE_COMMITTED -> "pre-committed";
        case COMMITTED -> "committed";
        case ABORTED -> "aborted";
      };
    }
  }
}
