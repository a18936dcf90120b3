package io.quorate.simulator.invariant;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// A node that has released a replica supports no candidate that lacks committed entries of that
/// replica, and follows no leader that may still count the acknowledgements of that replica.
final class ReleasedLogsStillCount implements Observer.OnRun, Observer.OnPersist, Observer.OnSend {
  private static final Rule VOTES = Rule.of(ReleasedLogsStillCount.class);
  private static final Rule EPOCHS = new Rule("ReturnsInLaterEpoch");

  /// What the replicas of one member have sent.
  private static final class Acknowledged {
    long epoch;
    long committedIndex;
    long releasedEpoch;
    long releasedIndex;
  }

  private final Map<Member, Acknowledged> members = new HashMap<>();

  /// The end of the longest log that each node has had.
  private final Map<NodeId, Long> highestIndexes = new HashMap<>();

  private Acknowledged of(Member member) {
    return members.computeIfAbsent(member, _ -> new Acknowledged());
  }

  @Override
  public void onStart(Member member) {
    if (member.diskLoss().isPresent() || member.hasRebuiltLog()) {
      members.remove(member);
    }
  }

  @Override
  public void onPersist(Member member, NodeRecord record) {
    if (Member.releasesReplica(record)) {
      Acknowledged its = of(member);
      its.releasedEpoch = its.epoch;
      its.releasedIndex = its.committedIndex;
    }
  }

  @Override
  public void onSend(Member member, NodeId to, PeerMessage sent) {
    if (sent instanceof PeerMessage.Protocol(_, var message)) {
      switch (message) {
        case RaftMessage.AppendAccepted(var term, var match) -> acknowledges(member, term, match);
        case MultiPaxosMessage.Acceptance(var ballot, _, var last) ->
            acknowledges(member, ballot.round(), last);
        case RaftMessage.RequestPreVote request ->
            supports(member, member.id(), request.last().index());
        case RaftMessage.PreVote vote when vote.granted() ->
            supports(member, to, highestIndexes.getOrDefault(to, 0L));
        case MultiPaxosMessage.Prepare prepare -> supports(member, member.id(), prepare.from() - 1);
        case MultiPaxosMessage.Promise promise ->
            supports(member, to, Math.max(promise.chosen(), highestIndexes.getOrDefault(to, 0L)));
        default -> {}
      }
    }
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    highestIndexes.merge(member.id(), after.engine().lastIndex(), Math::max);
  }

  /// Only the configuration is sure to be known as committed after a restart.
  private void acknowledges(Member member, long epoch, long index) {
    Acknowledged its = of(member);
    EPOCHS.require(
        epoch > its.releasedEpoch,
        "two replicas of node %s acknowledge entries in epoch %d",
        member.id(),
        epoch);
    its.epoch = Math.max(its.epoch, epoch);
    member
        .status()
        .filter(status -> status.configurationIndex() < Math.min(index, status.commitIndex()))
        .ifPresent(status ->
            its.committedIndex = Math.max(its.committedIndex, status.configurationIndex()));
  }

  private void supports(Member member, NodeId candidate, long lastIndex) {
    VOTES.require(
        lastIndex >= of(member).releasedIndex,
        "node %s has forgotten entry %d, and supports %s, whose log ends at %d",
        member.id(),
        of(member).releasedIndex,
        candidate,
        lastIndex);
  }
}
