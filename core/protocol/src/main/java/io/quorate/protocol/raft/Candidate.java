package io.quorate.protocol.raft;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.CampaignRole;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.AppendRejected;
import io.quorate.protocol.raft.RaftMessage.Committed;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.ReadIndex;
import io.quorate.protocol.raft.RaftMessage.ReadIndexReply;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.protocol.raft.RaftMessage.Wake;
import java.util.List;

/// Asks for votes in the term that it has entered (Raft §5.2). Like any other vote, its own counts
/// once it is durable.
final class Candidate extends CampaignRole<RaftMessage> implements Role {
  private final Raft raft;
  private final VoteCount votes;
  private final boolean handover;

  /// @param handover whether the leader has asked for this election
  Candidate(Raft raft, boolean handover) {
    super(raft.context());
    this.raft = raft;
    this.handover = handover;
    this.votes = new VoteCount(raft.configuration());
  }

  @Override
  public void enter() {
    raft.effects().timer(raft.timeouts().electionTimeout());
    raft.broadcast(new RequestVote(raft.term(), raft.log().last(), handover));
  }

  @Override
  public void receive(NodeId from, RaftMessage message) {
    switch (message) {
      case Vote(_, var granted) -> count(from, granted);
      case AppendEntries _, Committed _, Heartbeat _, InstallSnapshot _, Quiesce _, TimeoutNow _ ->
          raft.follow(from, message);
      case RequestPreVote _,
          PreVote _,
          RequestVote _,
          AppendAccepted _,
          AppendRejected _,
          HeartbeatReply _,
          NewerTerm _,
          Wake _,
          ReadIndex _,
          ReadIndexReply _ -> {}
    }
  }

  private void count(NodeId voter, boolean granted) {
    votes.count(voter, granted);
    if (votes.isWon()) {
      raft.become(new Leader(raft));
    } else if (votes.isLost()) {
      raft.become(Follower.withoutLeader(raft));
    }
  }

  @Override
  protected void startOver() {
    raft.become(new PreCandidate(raft));
  }

  @Override
  public void persisted() {
    if (raft.effects().hardStateIsDurable()) {
      count(raft.self(), true);
    }
  }

  @Override
  public boolean needsWriteCompletions() {
    return true;
  }

  @Override
  public List<NodeId> supporters() {
    return votes.supporters();
  }

  @Override
  public String title() {
    return "candidate";
  }
}
