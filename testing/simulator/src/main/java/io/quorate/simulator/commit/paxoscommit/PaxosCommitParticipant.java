package io.quorate.simulator.commit.paxoscommit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.participant.VotingParticipant;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.Voted;
import java.util.List;

/// A participant of Paxos Commit. It proposes its vote to the acceptors. The vote is durable
/// before, so that it never proposes another one: two votes in one round would break Paxos.
public final class PaxosCommitParticipant extends VotingParticipant {
  private final List<NodeId> acceptors;
  private boolean votedYes;

  /// @param records what the log holds of this transaction, in order
  public PaxosCommitParticipant(
      NodeId self, List<NodeId> acceptors, CommitOptions options, List<LogRecord> records) {
    super(self, options);
    this.acceptors = List.copyOf(acceptors);
    records.forEach(this::remember);
  }

  @Override
  protected void prepared(NodeId coordinator) {
    votedYes = true;
  }

  @Override
  protected void vote(NodeId coordinator, List<NodeId> participants, Vote vote) {
    if (!votedYes) {
      effects.send(acceptors, new Voted(coordinator, participants, Votes.proposal(self, vote)));
    }
  }
}
