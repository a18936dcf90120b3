package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// The read index that a Raft leader sends to a follower covers all entries that were committed
/// when the request arrived (thesis §6.4). Clients rarely notice a lower one, because the follower
/// has mostly applied more.
final class ReadIndexIsCurrent implements Observer.OnReceive, Observer.OnSend {
  private static final Rule RULE = Rule.of(ReadIndexIsCurrent.class);

  private record Request(Member leader, NodeId follower, long number) {}

  private final CommittedEntries committed;

  /// The last committed index at the first arrival of each request.
  private final Map<Request, Long> required = new HashMap<>();

  ReadIndexIsCurrent(CommittedEntries committed) {
    this.committed = committed;
  }

  @Override
  public void onReceive(Member member, NodeId from, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage.ReadIndex(_, var number))) {
      required.putIfAbsent(new Request(member, from, number), committed.lastIndex());
    }
  }

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage.ReadIndexReply reply)) {
      long least = required.getOrDefault(new Request(member, to, reply.number()), 0L);
      RULE.require(
          reply.index() >= least,
          "node %s sends the read index %d to %s, but entry %d was committed before the request",
          member.id(),
          reply.index(),
          to,
          least);
    }
  }
}
