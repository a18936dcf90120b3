package io.quorate.runtime.replica;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.Quiescence;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.snapshot.Snapshots;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures at each step how far a replica is behind and how fast its group is, and publishes the
/// [ReplicaStatus].
///
/// Owned by the node's thread, except for [#status].
final class ReplicaMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);

  private final NodeContext context;
  private final long group;
  private final Engine engine;
  private final KnownLeader leader;
  private final Quiescence quiescence;
  private final ApplyQueue applyQueue;
  private final Snapshots snapshots;
  private final ReplicaConsistencyCheck consistency;
  private final RateLimiter slowQuorumWarnings;
  private final BroadcastTimes broadcasts;
  private final ApplyProgress progress;
  private final long hostedAt;
  private volatile ReplicaStatus status;
  private BiConsumer<ReplicaStatus, ReplicaStatus> listener = (_, _) -> {};

  ReplicaMonitor(
      NodeContext context,
      GroupState state,
      Snapshots snapshots,
      ReplicaConsistencyCheck consistency,
      RateLimiter slowQuorumWarnings) {
    this.context = context;
    this.group = state.group();
    this.engine = state.engine();
    this.leader = state.leader();
    this.quiescence = state.quiescence();
    this.applyQueue = state.applyQueue();
    this.snapshots = snapshots;
    this.consistency = consistency;
    this.slowQuorumWarnings = slowQuorumWarnings;
    this.broadcasts = new BroadcastTimes(context.options().engineOptions().electionTimeout());
    this.hostedAt = context.now();
    this.progress = new ApplyProgress(hostedAt);
    this.status = measure(engine.status(), hostedAt);
  }

  /// The status after the last step. May be called by any thread.
  ReplicaStatus status() {
    return status;
  }

  void listen(BiConsumer<ReplicaStatus, ReplicaStatus> other) {
    listener = other;
  }

  /// To be called before the replica handles what has arrived since the last step.
  void stepBegins(long now) {
    progress.note(applyQueue.appliedIndex(), engine.announcedCommitIndex(), leader.heardAt(now));
  }

  void stepEnds(Engine.Status stepped, long now) {
    broadcasts.note(engine.lastRound(), now);
    if (broadcasts.areTooLong()) {
      warnOfSlowQuorum(Duration.ofNanos(broadcasts.longestNanos()), now);
    }
    ReplicaStatus next = measure(stepped, now);
    listener.accept(status, next);
    status = next;
  }

  private void warnOfSlowQuorum(Duration longest, long now) {
    if (slowQuorumWarnings.isDue(now)) {
      context.report(new NodeEvent.QuorumSlow(group, longest));
      LOG.warn(
          "{}: it took {} ms to reach a quorum, more than a tenth of the election timeout of"
              + " {} ms; the network or a node is slow, or the timeout too short",
          context.names().of(group),
          longest.toMillis(),
          context.options().engineOptions().electionTimeout().toMillis());
    }
  }

  private ReplicaStatus measure(Engine.Status engineStatus, long now) {
    return new ReplicaStatus(
        engineStatus,
        hostedAt,
        applyQueue.appliedIndex(),
        engine.announcedCommitIndex() - applyQueue.appliedIndex(),
        progress.currentAt(),
        snapshots.index(),
        snapshots.bytes(),
        leader.changeCount(),
        Duration.ofNanos(broadcasts.longestNanos()),
        !quiescence.isQuiescent() && broadcasts.areTooLong(),
        consistency.divergence(now));
  }
}
