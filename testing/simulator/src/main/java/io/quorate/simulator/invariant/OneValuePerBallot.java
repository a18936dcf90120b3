package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// Only the owner of a ballot proposes in it, and only one value for each slot, even after restarts
/// (Paxos Made Simple §2.2).
final class OneValuePerBallot implements Observer.OnSend {
  private static final Rule RULE = Rule.of(OneValuePerBallot.class);

  private record Proposal(Ballot ballot, long slot) {}

  private final Map<Proposal, Value> proposed = new HashMap<>();

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, MultiPaxosMessage.Accept accept)
        && member.diskLoss().isEmpty()) {
      RULE.require(
          accept.ballot().node().equals(member.id()),
          "node %s proposes in ballot %s",
          member.id(),
          accept.ballot());
      long slot = accept.first();
      for (Value value : accept.values()) {
        Value other = proposed.putIfAbsent(new Proposal(accept.ballot(), slot), value);
        RULE.require(
            other == null || other.equals(value),
            "ballot %s contains %s for slot %d, and now also %s",
            accept.ballot(),
            other,
            slot,
            value);
        slot++;
      }
    }
  }
}
