package io.quorate.simulator.invariant;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A leader has heard from a quorum within the last two election timeouts of its own clock, or
/// steps down (Raft thesis §6.2), so that clients find a newer leader.
///
/// The time starts again when the configuration changes, because the leader could not have heard
/// from new members. A message counts from the next run of the node, which may be much later if the
/// node is paused.
final class LeadersHearAQuorum implements Observer.OnReceive, Observer.OnRun {
  private static final Rule RULE = Rule.of(LeadersHearAQuorum.class);

  /// The term of a leader and when it last heard from each peer, in nanoseconds of its clock.
  private static final class Leadership {
    private final long epoch;
    private final Map<NodeId, Long> heardAt = new HashMap<>();

    /// The peers that have sent something since the last run.
    private final Set<NodeId> waiting = new HashSet<>();

    /// When it last heard from a quorum, as of the last check, or when the term began.
    private long quorumHeardAt;

    Leadership(long epoch, long since) {
      this.epoch = epoch;
      this.quorumHeardAt = since;
    }
  }

  private final Map<NodeId, Leadership> leaderships = new HashMap<>();
  private final long silenceNanosMax;

  /// Whether idle groups quiesce. Then messages of any group count.
  private final boolean quiesces;

  LeadersHearAQuorum(Settings settings) {
    this.silenceNanosMax = 2 * settings.electionTimeout().toNanos();
    this.quiesces = settings.quiesces();
  }

  @Override
  public void onReceive(Member member, NodeId from, PeerMessage message) {
    heard(member, from);
  }

  @Override
  public void onContact(Member member, NodeId from) {
    if (quiesces) {
      heard(member, from);
    }
  }

  private void heard(Member member, NodeId from) {
    Leadership leadership = leaderships.get(member.id());
    if (leadership != null) {
      leadership.waiting.add(from);
    }
  }

  @Override
  public void onExit(Member member, boolean orderly) {
    leaderships.remove(member.id());
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Engine.Status status = after.engine();
    if (!status.leads()) {
      if (before.engine().leads()) {
        leaderships.remove(member.id());
      }
      return;
    }
    Leadership leadership = leaderships.get(member.id());
    if (leadership == null
        || leadership.epoch != status.epoch()
        || !status.configuration().equals(before.engine().configuration())) {
      leaderships.put(member.id(), new Leadership(status.epoch(), member.time()));
      return;
    }
    for (NodeId heard : leadership.waiting) {
      leadership.heardAt.put(heard, member.time());
    }
    leadership.waiting.clear();
    if (member.time() - leadership.quorumHeardAt > silenceNanosMax) {
      requireQuorum(member, status, leadership);
    }
  }

  /// Remembers when a quorum was last heard, so that the next check is needed only when that time
  /// is too old.
  private void requireQuorum(Member member, Engine.Status status, Leadership leadership) {
    long now = member.time();
    leadership.quorumHeardAt =
        member
            .group()
            .reachedByQuorum(
                status.configuration(),
                node ->
                    node.equals(member.id())
                        ? now
                        : leadership.heardAt.getOrDefault(node, Long.MIN_VALUE));
    RULE.require(
        leadership.quorumHeardAt >= now - silenceNanosMax,
        "node %s still leads in term %d, but within two election timeouts it has heard only from %s",
        member.id(),
        status.epoch(),
        leadership.heardAt);
  }
}
