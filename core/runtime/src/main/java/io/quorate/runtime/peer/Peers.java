package io.quorate.runtime.peer;

import io.quorate.protocol.RequestId;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import java.util.List;
import java.util.function.BiConsumer;

/// The parts of a node that deal with its peers. A constructor takes out those that its class
/// needs.
public record Peers(
    ClusterUpgrade upgrade,
    PeerVersions versions,
    KnownPeers knownPeers,
    LeaderPlacement placement,
    Marks marks,
    Outbox outbox,
    NodeHeartbeats heartbeats,
    ForcedRemovals forcedRemovals) {
  /// @param notSent gets the forwarded commands that were certainly not sent, by group
  public static Peers create(
      NodeContext context,
      Ports.Network network,
      RecoveredState recovery,
      NodeLog log,
      BiConsumer<Long, List<RequestId>> notSent) {
    ClusterUpgrade upgrade = new ClusterUpgrade(context, network, recovery, log);
    PeerVersions versions = upgrade.peerVersions();
    KnownPeers known = new KnownPeers(context, recovery, log, upgrade, versions);
    LeaderPlacement placement = new LeaderPlacement(context);
    Marks marks = new Marks(context, recovery, log, versions, known, placement);
    Outbox outbox =
        new Outbox(network, log.writes(), upgrade, versions, known, placement, marks, notSent);
    NodeHeartbeats heartbeats = new NodeHeartbeats(context.options().engineOptions(), outbox);
    ForcedRemovals forced = new ForcedRemovals(context, versions, known, outbox);
    return new Peers(upgrade, versions, known, placement, marks, outbox, heartbeats, forced);
  }
}
