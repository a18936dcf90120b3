package io.quorate.simulator.commit.paxoscommit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.Proposal;
import java.util.List;
import java.util.stream.Collectors;

/// The messages of Paxos Commit, besides those of two-phase commit.
public sealed interface PaxosCommitMessage extends CommitMessage {
  /// Phase 2a of round 0: a participant proposes its vote to an acceptor.
  ///
  /// @param coordinator that learns of the acceptance
  record Voted(NodeId coordinator, List<NodeId> participants, Proposal vote)
      implements PaxosCommitMessage {
    public Voted {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "Vote " + vote.value();
    }
  }

  /// Messages of several instances.
  record InstanceMessages(List<InstanceMessage> parts) implements PaxosCommitMessage {
    public InstanceMessages {
      parts = List.copyOf(parts);
    }

    @Override
    public String toString() {
      return parts.stream().map(InstanceMessage::toString).collect(Collectors.joining("; "));
    }
  }

  /// A message of one instance.
  ///
  /// @param participant whose vote the instance chooses
  record InstanceMessage(NodeId participant, PaxosMessage message) {
    @Override
    public String toString() {
      return participant + ": " + message;
    }
  }

  /// All participants have applied the outcome: acceptors may remove their records.
  record Forget() implements PaxosCommitMessage {
    @Override
    public String toString() {
      return "Forget";
    }
  }
}
