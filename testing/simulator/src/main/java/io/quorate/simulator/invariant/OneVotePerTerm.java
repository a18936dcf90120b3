package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// A node votes for at most one candidate per term, even after restarts (Raft §5.2).
final class OneVotePerTerm implements Observer.OnSend {
  private static final Rule RULE = Rule.of(OneVotePerTerm.class);

  private record Voter(NodeId node, long term) {}

  private final Map<Voter, NodeId> votes = new HashMap<>();

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage.RequestVote request)) {
      vote(member, request.term(), member.id());
    } else if (message instanceof PeerMessage.Protocol(_, RaftMessage.Vote(var term, var granted))
        && granted) {
      vote(member, term, to);
    }
  }

  private void vote(Member member, long term, NodeId to) {
    if (member.diskLoss().isEmpty()) {
      NodeId other = votes.putIfAbsent(new Voter(member.id(), term), to);
      RULE.require(
          other == null || other.equals(to),
          "node %s voted for %s and for %s in term %d",
          member.id(),
          other,
          to,
          term);
    }
  }
}
