package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// A node that has promised a ballot accepts nothing in a lower one, even after restarts (Paxos
/// Made Simple §2.2). Its promises and acceptances are durable before it sends them.
final class PromisesAreKept implements Observer.OnSubmit, Observer.OnSend {
  private static final Rule RULE = Rule.of(PromisesAreKept.class);

  private final Map<NodeId, Ballot> said = new HashMap<>();

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (member.diskLoss().isPresent()
        || !(message instanceof PeerMessage.Protocol(_, MultiPaxosMessage paxos))) {
      return;
    }
    Ballot durable = member.durable().acceptances().promised();
    RULE.require(
        !paxos.ballot().node().equals(member.id()) || paxos.ballot().compareTo(durable) <= 0,
        "node %s sends %s, but its durable promise is %s",
        member.id(),
        paxos,
        durable);
    switch (paxos) {
      case MultiPaxosMessage.Promise promise -> {
        RULE.require(
            promise.ballot().compareTo(durable) <= 0,
            "node %s sends %s, but its durable promise is %s",
            member.id(),
            promise,
            durable);
        said.merge(
            member.id(), promise.ballot(), (one, other) -> other.compareTo(one) > 0 ? other : one);
      }
      case MultiPaxosMessage.Acceptance(var ballot, var first, var last) -> {
        for (long slot = first; slot <= last; slot++) {
          requireAccepted(member, ballot, slot);
        }
      }
      case MultiPaxosMessage.HeartbeatReply reply -> {
        // A later slot may end a snapshot that the status does not show yet.
        if (member.status().filter(status -> reply.held() <= status.commitIndex()).isPresent()) {
          requireAccepted(member, reply.ballot(), reply.held());
        }
      }
      default -> {}
    }
  }

  /// Requires a value that was accepted in this ballot or a later one. If the value was known to be
  /// chosen, any ballot is enough, because it cannot change.
  private static void requireAccepted(Member member, Ballot ballot, long slot) {
    boolean covered = member.status().filter(status -> slot <= status.commitIndex()).isPresent();
    boolean held =
        member
            .durable()
            .acceptances()
            .at(slot)
            .filter(each -> covered || each.ballot().compareTo(ballot) >= 0)
            .isPresent();
    boolean inSnapshot = member.status().filter(status -> slot <= status.baseIndex()).isPresent();
    RULE.require(
        held || inSnapshot,
        "node %s reports slot %d as accepted in ballot %s, but durable is %s",
        member.id(),
        slot,
        ballot,
        member.durable().acceptances().at(slot));
  }

  /// Log compaction writes values again that are durable already. That is no new acceptance.
  private static boolean isWrittenAgain(Member member, Accepted accepted) {
    return member.durable().acceptances().at(accepted.slot()).filter(accepted::equals).isPresent();
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (member.diskLoss().isEmpty()
        && record
            instanceof NodeRecord.MultiPaxos(_, MultiPaxosRecord.AcceptedValues(var values))) {
      Ballot promised = said.getOrDefault(member.id(), Ballot.NONE);
      for (Accepted each : values) {
        RULE.require(
            each.ballot().compareTo(promised) >= 0 || isWrittenAgain(member, each),
            "node %s has promised %s and accepts %s",
            member.id(),
            promised,
            each);
      }
    }
  }
}
