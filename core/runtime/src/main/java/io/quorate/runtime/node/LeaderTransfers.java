package io.quorate.runtime.node;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.replica.Replica;
import java.util.function.BooleanSupplier;

/// Transfers the leaderships of a node's replicas as its [LeaderPlacement] decides.
///
/// Owned by the node's thread.
final class LeaderTransfers {
  private final NodeContext context;
  private final LeaderPlacement placement;
  private final Replicas replicas;
  private final HandOver handOver;
  private long checkPeersAt;

  LeaderTransfers(NodeContext context, LeaderPlacement placement, Replicas replicas) {
    this.context = context;
    this.placement = placement;
    this.replicas = replicas;
    this.handOver = new HandOver(context, placement, replicas);
  }

  /// Begins the transfers that are due.
  void run(long now) {
    handOver.run(now);
    if (now >= checkPeersAt) {
      checkPeersAt = now + context.electionTimeoutNanos();
      placement.checkStartedPeers(this::hasCaughtUp);
    }
    if (placement.run(now)) {
      for (Replica<?, ?> replica : replicas.all()) {
        placement
            .chooseHealthier(replica.group(), replica.transferCandidates(), now)
            .ifPresent(replica::transferLeadershipTo);
      }
    }
  }

  /// Whether a peer could take over each of its groups that this node could transfer at all.
  private boolean hasCaughtUp(NodeId peer) {
    return replicas.all().stream()
        .filter(replica -> replica.status().engine().configuration().isVoter(peer))
        .map(Replica::transferCandidates)
        .allMatch(candidates -> candidates.isEmpty() || candidates.contains(peer));
  }

  /// When [#run] has something to do next, at the latest.
  long nextDeadline() {
    return Math.min(handOver.nextDeadline(), placement.nextDeadline());
  }

  /// See [io.quorate.runtime.GroupHost#evacuate].
  void evacuate() {
    for (Replica<?, ?> replica : replicas.all()) {
      if (replica.status().engine().leads()
          && placement.fitnessOf(replica.group(), context.self()).isImpaired()) {
        placement
            .chooseFitter(replica.group(), replica.transferCandidates())
            .ifPresent(replica::transferLeadershipTo);
      }
    }
    context.wakeUp();
  }

  /// See [Node#handOver].
  BooleanSupplier handOver() {
    handOver.begin();
    return handOver::isUnderWay;
  }
}
