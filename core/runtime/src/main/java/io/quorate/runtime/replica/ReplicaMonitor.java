package io.quorate.runtime.replica;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures at each step how far a replica is behind and how fast its group is, and publishes the
/// [ReplicaStatus].
///
/// Owned by the node's thread, except for [#status].
final class ReplicaMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);

  private final Replica<?, ?> replica;
  private final Node node;
  private final BroadcastTimes broadcasts;
  private final ApplyProgress progress;
  private final long hostedAt;
  private volatile ReplicaStatus status;

  ReplicaMonitor(Replica<?, ?> replica) {
    this.replica = replica;
    this.node = replica.node;
    this.broadcasts = new BroadcastTimes(node.options.engineOptions().electionTimeout());
    this.hostedAt = node.now();
    this.progress = new ApplyProgress(hostedAt);
    this.status = measure(replica.engine.status(), hostedAt);
  }

  /// The status after the last step. May be called by any thread.
  ReplicaStatus status() {
    return status;
  }

  /// To be called before the replica handles what has arrived since the last step.
  void stepBegins(long now) {
    progress.note(
        replica.state.appliedIndex(),
        replica.engine.announcedCommitIndex(),
        replica.leader.heardAt(now));
  }

  void stepEnds(Engine.Status stepped, long now) {
    broadcasts.note(replica.engine.lastRound(), now);
    if (broadcasts.areTooLong()) {
      warnOfSlowQuorum(Duration.ofNanos(broadcasts.longestNanos()), now);
    }
    status = measure(stepped, now);
  }

  private void warnOfSlowQuorum(Duration longest, long now) {
    if (node.slowQuorumWarnings.isDue(now)) {
      node.events.accept(new NodeEvent.QuorumSlow(replica.group, longest));
      LOG.warn(
          "{}: it took {} ms to reach a quorum, more than a tenth of the election timeout of"
              + " {} ms; the network or a node is slow, or the timeout too short",
          node.names.of(replica.group),
          longest.toMillis(),
          node.options.engineOptions().electionTimeout().toMillis());
    }
  }

  private ReplicaStatus measure(Engine.Status engineStatus, long now) {
    return new ReplicaStatus(
        engineStatus,
        hostedAt,
        replica.state.appliedIndex(),
        replica.engine.announcedCommitIndex() - replica.state.appliedIndex(),
        progress.currentAt(),
        replica.snapshots.index(),
        replica.snapshots.bytes(),
        replica.leader.seen(),
        Duration.ofNanos(broadcasts.longestNanos()),
        !replica.quiescence.isQuiescent() && broadcasts.areTooLong(),
        replica.consistency.divergence(now));
  }
}
