package io.quorate.protocol.raft;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.PreVoteRole;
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

/// Asks whether it could win before it enters a new term (Raft thesis §9.6). A server that cannot,
/// because its log is behind or the others hear their leader, changes no term.
final class PreCandidate extends PreVoteRole<RaftMessage> implements Role {
  private final Raft raft;
  private final VoteCount votes;

  /// This server leaves the next term to a rival, and tries again after its timeout.
  private boolean hasYielded;

  PreCandidate(Raft raft) {
    super(raft.context());
    this.raft = raft;
    this.votes = new VoteCount(raft.configuration());
  }

  @Override
  protected void requestPreVotes() {
    raft.broadcast(new RequestPreVote(raft.term() + 1, raft.log().last()));
    count(raft.self(), true);
  }

  @Override
  public void receive(NodeId from, RaftMessage message) {
    switch (message) {
      case PreVote(var term, var granted) -> {
        if (!granted || term == raft.term() + 1) {
          count(from, granted);
        }
      }
      case AppendEntries _, Committed _, Heartbeat _, InstallSnapshot _, Quiesce _, TimeoutNow _ ->
          raft.follow(from, message);
      case RequestPreVote _,
          RequestVote _,
          Vote _,
          AppendAccepted _,
          AppendRejected _,
          HeartbeatReply _,
          NewerTerm _,
          Wake _,
          ReadIndex _,
          ReadIndexReply _ -> {}
    }
  }

  /// This server has granted a pre-vote to another one. If both went on, each would vote for
  /// itself, and a split vote costs an election timeout. The slower the servers are, the more often
  /// requests cross. So the server with the higher id yields.
  void supported(NodeId rival) {
    hasYielded |= rival.compareTo(raft.self()) < 0;
  }

  private void count(NodeId voter, boolean granted) {
    votes.count(voter, granted);
    if (votes.isWon() && !hasYielded) {
      raft.startElection(false);
    } else if (votes.isLost()) {
      raft.become(Follower.withoutLeader(raft));
    }
  }

  @Override
  protected void startOver() {
    raft.become(new PreCandidate(raft));
  }

  @Override
  public List<NodeId> supporters() {
    return votes.supporters();
  }

  @Override
  public String title() {
    return "pre-candidate";
  }
}
