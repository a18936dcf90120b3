package io.quorate.runtime.group;

import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.peer.NodeHeartbeats;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.time.Duration;
import java.util.Optional;

/// The leader of a group as far as this replica knows. Reports changes as events.
///
/// Owned by the node's thread.
public final class KnownLeader {
  private final NodeContext context;
  private final LeaderPlacement placement;
  private final NodeHeartbeats heartbeats;
  private final long group;
  private final Quiescence quiescence;
  private Event.Leadership leadership = new Event.Leadership(0, Optional.empty());
  private long changeCount;
  private long heardAt;

  /// Something has arrived from the leader since the last step.
  private boolean heard;

  /// The node that this replica transfers the leadership to, until that node or another one leads.
  private Optional<NodeId> transferTarget = Optional.empty();

  KnownLeader(NodeContext context, Peers peers, long group, Quiescence quiescence) {
    this.context = context;
    this.placement = peers.placement();
    this.heartbeats = peers.heartbeats();
    this.group = group;
    this.quiescence = quiescence;
  }

  /// The epoch of the engine; 0 before the engine has reported one.
  public long epoch() {
    return leadership.epoch();
  }

  public Optional<NodeId> id() {
    return leadership.leader();
  }

  public boolean isKnown() {
    return leadership.leader().isPresent();
  }

  public boolean is(NodeId id) {
    return id.equals(leadership.leader().orElse(null));
  }

  public boolean isSelf() {
    return is(context.self());
  }

  /// How often this replica has learnt of another leader.
  public long changeCount() {
    return changeCount;
  }

  /// Something has arrived from this node. It counts with the next step.
  public void heard(NodeId from) {
    heard |= is(from);
  }

  public void step(long now) {
    if (heard) {
      heard = false;
      heardAt = now;
    }
  }

  /// How long ago something was heard of the leader, if there is one.
  public Optional<Duration> heardAgo(long now) {
    return isKnown() ? Optional.of(Duration.ofNanos(now - heardAt(now))) : Optional.empty();
  }

  /// When something was last heard of the leader, or of the one before if there is none.
  public long heardAt(long now) {
    if (isSelf()) {
      return now;
    }
    return leadership
        .leader()
        .filter(quiescence::dependsOn)
        .map(id -> heartbeats.heardAt(id))
        .orElse(heardAt);
  }

  /// Whether a leader has sent something to this replica since then. Heartbeats of its node do not
  /// count.
  public boolean hasSentSince(long time) {
    return isSelf() || heard || heardAt - time >= 0;
  }

  /// The engine has reported another epoch or leader.
  public void changes(Event.Leadership current, long now) {
    Event.Leadership before = leadership;
    if (!current.leader().equals(before.leader())) {
      before.leader().ifPresent(former -> placement.lost(group, former, now));
      changeCount += current.leader().isPresent() ? 1 : 0;
    }
    leadership = current;
    if (isKnown()) {
      heardAt = now;
    }
    observe(before);
  }

  private void observe(Event.Leadership before) {
    if (leadership.leader().isPresent()) {
      NodeId leader = leadership.leader().get();
      context.report(new NodeEvent.LeaderElected(group, epoch(), leader));
      transferEnded(transferTarget.filter(leader::equals).isPresent());
    } else if (before.leader().isPresent()) {
      context.report(new NodeEvent.LeaderLost(group, epoch(), before.leader().get()));
    } else {
      context.report(new NodeEvent.EpochChanged(group, epoch()));
    }
  }

  // ---- transfers

  /// This replica is asked to transfer the leadership. It will if it leads.
  public void transferBegins(NodeId target) {
    if (isSelf() && transferTarget.isEmpty()) {
      transferTarget = Optional.of(target);
      context.report(new NodeEvent.LeaderTransferStarted(group, target));
    }
  }

  /// The engine has given the transfer up.
  public void transferFailed() {
    transferEnded(false);
  }

  private void transferEnded(boolean leads) {
    transferTarget.ifPresent(
        target -> context.report(new NodeEvent.LeaderTransferEnded(group, target, leads)));
    transferTarget = Optional.empty();
  }
}
