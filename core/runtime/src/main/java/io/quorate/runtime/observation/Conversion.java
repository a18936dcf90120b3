package io.quorate.runtime.observation;

import io.quorate.runtime.event.NodeEvent;

/// Converts between events and their former types.
@Deprecated
final class Conversion {
  private Conversion() {}

  static NodeEvent toEvent(Observation observation) {
    return switch (observation) {
      case Observation.LeaderElected(var group, var epoch, var leader) ->
          new NodeEvent.LeaderElected(group, epoch, leader);
      case Observation.LeaderLost(var group, var epoch, var former) ->
          new NodeEvent.LeaderLost(group, epoch, former);
      case Observation.EpochEntered(var group, var epoch) ->
          new NodeEvent.EpochChanged(group, epoch);
      case Observation.TransferBegun(var group, var target) ->
          new NodeEvent.LeaderTransferStarted(group, target);
      case Observation.TransferEnded(var group, var target, var leads) ->
          new NodeEvent.LeaderTransferEnded(group, target, leads);
      case Observation.MarginLost(var group, var broadcastTime) ->
          new NodeEvent.QuorumSlow(group, broadcastTime);
      case Observation.GroupHosted(var group) -> new NodeEvent.GroupHosted(group);
      case Observation.GroupDropped(var group) -> new NodeEvent.GroupDropped(group);
      case Observation.MembersChanged(var group, var index, var members) ->
          new NodeEvent.MembersChanged(group, index, members);
      case Observation.SnapshotTaken(var group, var index, var bytes) ->
          new NodeEvent.SnapshotTaken(group, index, bytes);
      case Observation.SnapshotSent(var group, var to, var index) ->
          new NodeEvent.SnapshotSent(group, to, index);
      case Observation.SnapshotInstalled(var group, var index) ->
          new NodeEvent.SnapshotInstalled(group, index);
      case Observation.Diverged(var group, var index, var nodes, var decided) ->
          new NodeEvent.ReplicasDiverged(group, index, nodes, decided);
      case Observation.Agreed(var group, var index) ->
          new NodeEvent.ReplicasConsistent(group, index);
      case Observation.PeerConnected(var peer) -> new NodeEvent.PeerConnected(peer);
      case Observation.PeerLost(var peer) -> new NodeEvent.PeerDisconnected(peer);
      case Observation.DiskFull() -> new NodeEvent.DiskFull();
      case Observation.DiskFreed() -> new NodeEvent.DiskSpaceFreed();
      case Observation.DiskStalled() -> new NodeEvent.DiskStalled();
      case Observation.DiskResumed(var stalledFor) -> new NodeEvent.DiskResumed(stalledFor);
    };
  }

  static Observation toObservation(NodeEvent event) {
    return switch (event) {
      case NodeEvent.LeaderElected(var group, var epoch, var leader) ->
          new Observation.LeaderElected(group, epoch, leader);
      case NodeEvent.LeaderLost(var group, var epoch, var former) ->
          new Observation.LeaderLost(group, epoch, former);
      case NodeEvent.EpochChanged(var group, var epoch) ->
          new Observation.EpochEntered(group, epoch);
      case NodeEvent.LeaderTransferStarted(var group, var target) ->
          new Observation.TransferBegun(group, target);
      case NodeEvent.LeaderTransferEnded(var group, var target, var leads) ->
          new Observation.TransferEnded(group, target, leads);
      case NodeEvent.QuorumSlow(var group, var broadcastTime) ->
          new Observation.MarginLost(group, broadcastTime);
      case NodeEvent.GroupHosted(var group) -> new Observation.GroupHosted(group);
      case NodeEvent.GroupDropped(var group) -> new Observation.GroupDropped(group);
      case NodeEvent.MembersChanged(var group, var index, var members) ->
          new Observation.MembersChanged(group, index, members);
      case NodeEvent.SnapshotTaken(var group, var index, var bytes) ->
          new Observation.SnapshotTaken(group, index, bytes);
      case NodeEvent.SnapshotSent(var group, var to, var index) ->
          new Observation.SnapshotSent(group, to, index);
      case NodeEvent.SnapshotInstalled(var group, var index) ->
          new Observation.SnapshotInstalled(group, index);
      case NodeEvent.ReplicasDiverged(var group, var index, var nodes, var decided) ->
          new Observation.Diverged(group, index, nodes, decided);
      case NodeEvent.ReplicasConsistent(var group, var index) ->
          new Observation.Agreed(group, index);
      case NodeEvent.PeerConnected(var peer) -> new Observation.PeerConnected(peer);
      case NodeEvent.PeerDisconnected(var peer) -> new Observation.PeerLost(peer);
      case NodeEvent.DiskFull() -> new Observation.DiskFull();
      case NodeEvent.DiskSpaceFreed() -> new Observation.DiskFreed();
      case NodeEvent.DiskStalled() -> new Observation.DiskStalled();
      case NodeEvent.DiskResumed(var stalledFor) -> new Observation.DiskResumed(stalledFor);
    };
  }
}
