package io.quorate.protocol.multipaxos;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.PreVoteRole;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.PreVoteRequest;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.PreVoteResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Asks the other voters whether they hear a leader. The node prepares a ballot only if a prepare
/// quorum hears none. So a node that was cut off uses no ballots meanwhile, and does not disturb
/// the leader when it comes back.
final class PreVoting extends PreVoteRole<MultiPaxosMessage> implements Proposer {
  private final MultiPaxos paxos;
  private final Set<NodeId> granted = new LinkedHashSet<>();
  private Ballot highest;

  PreVoting(MultiPaxos paxos) {
    super(paxos.context());
    this.paxos = paxos;
    this.highest = paxos.promised();
  }

  @Override
  protected void requestPreVotes() {
    paxos.broadcast(new PreVoteRequest(paxos.promised()));
    count(paxos.self());
  }

  @Override
  public void receive(NodeId from, MultiPaxosMessage message) {
    if (message instanceof PreVoteResponse(var ballot, var isGranted)) {
      highest = ballot.isAbove(highest) ? ballot : highest;
      if (isGranted) {
        count(from);
      }
    }
  }

  private void count(NodeId node) {
    granted.add(node);
    if (paxos.isPrepareQuorum(granted::contains)) {
      paxos.prepare(highest, false);
    }
  }

  @Override
  protected void startOver() {
    paxos.become(new PreVoting(paxos));
  }

  @Override
  public List<NodeId> supporters() {
    return List.copyOf(granted);
  }

  @Override
  public String title() {
    return "pre-voting";
  }
}
