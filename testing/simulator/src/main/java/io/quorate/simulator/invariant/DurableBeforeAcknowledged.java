package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.LogState;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A Raft node sends only state that is on its disk: its term, its vote and the entries that it
/// acknowledges.
final class DurableBeforeAcknowledged implements Observer.OnSend, Observer.OnPersist {
  private static final Rule RULE = Rule.of(DurableBeforeAcknowledged.class);

  /// The last index of the longest log that was durable on each node since it started.
  private final Map<NodeId, Long> longest = new HashMap<>();

  @Override
  public void onStart(Member member) {
    longest.put(member.id(), member.submitted().lastIndex());
  }

  @Override
  public void onPersist(Member member, NodeRecord record) {
    if (record instanceof NodeRecord.RaftEntries(_, var entries)) {
      longest.merge(member.id(), entries.getLast().index(), Math::max);
    }
  }

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    if (message instanceof PeerMessage.Protocol(_, RaftMessage raft)
        && member.diskLoss().isEmpty()) {
      RULE.require(
          isDurable(member, to, raft),
          "node %s sends %s to %s, but durable are %s and a log up to %s; in memory is a log up to"
              + " %s",
          member.id(),
          raft,
          to,
          member.durable().hardState(),
          member.durable().last(),
          member.submitted().last());
    }
  }

  private boolean isDurable(Member member, NodeId to, RaftMessage message) {
    return switch (message) {
      // Pre-votes are about a term that the node has not entered yet.
      case RaftMessage.RequestPreVote _, RaftMessage.PreVote _ -> true;
      case RaftMessage.Vote(var term, var granted) ->
          granted ? isVote(member, term, to) : isTerm(member, term);
      case RaftMessage.RequestVote(var term, _, _) -> isVote(member, term, member.id());
      case RaftMessage.AppendAccepted(var term, var match) ->
          isTerm(member, term) && holdsUpTo(member, term, match);
      case RaftMessage.AppendEntries _,
          RaftMessage.Committed _,
          RaftMessage.AppendRejected _,
          RaftMessage.InstallSnapshot _,
          RaftMessage.Heartbeat _,
          RaftMessage.HeartbeatReply _,
          RaftMessage.Quiesce _,
          RaftMessage.Wake _,
          RaftMessage.NewerTerm _,
          RaftMessage.ReadIndex _,
          RaftMessage.ReadIndexReply _,
          RaftMessage.TimeoutNow _ ->
          isTerm(member, message.term());
    };
  }

  private static boolean isTerm(Member member, long term) {
    return term <= member.durable().hardState().term();
  }

  /// A vote that waited for its write may be sent when the next term is already durable.
  private static boolean isVote(Member member, long term, NodeId candidate) {
    HardState state = member.durable().hardState();
    return term < state.term()
        || (term == state.term() && state.vote().equals(Optional.of(candidate)));
  }

  /// An acknowledgement to an earlier leader may be sent when the log already follows a later one.
  /// That log may be shorter, and may have become durable with the same sync.
  private boolean holdsUpTo(Member member, long term, long match) {
    LogState durable = member.durable();
    return term < member.submitted().hardState().term()
        ? Math.max(durable.lastIndex(), longest.getOrDefault(member.id(), 0L)) >= match
        : match < member.submitted().base().index()
            || durable.termAt(match) == member.submitted().termAt(match);
  }
}
