package io.quorate.runtime.observation;

import static org.apiguardian.api.API.Status.DEPRECATED;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.SortedSet;
import org.apiguardian.api.API;

/// An event of a node under its former name.
///
/// @deprecated use [io.quorate.runtime.event.NodeEvent]
@API(status = DEPRECATED)
@Deprecated
public sealed interface Observation {
  /// See [io.quorate.runtime.event.NodeEvent.OfGroup].
  sealed interface OfGroup extends Observation {
    long group();
  }

  /// See [io.quorate.runtime.event.NodeEvent.LeaderElected].
  record LeaderElected(long group, long epoch, NodeId leader) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.LeaderLost].
  record LeaderLost(long group, long epoch, NodeId former) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.EpochChanged].
  record EpochEntered(long group, long epoch) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.LeaderTransferStarted].
  record TransferBegun(long group, NodeId target) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.LeaderTransferEnded].
  record TransferEnded(long group, NodeId target, boolean leads) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.QuorumSlow].
  record MarginLost(long group, Duration broadcastTime) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.GroupHosted].
  record GroupHosted(long group) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.GroupDropped].
  record GroupDropped(long group) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.MembersChanged].
  record MembersChanged(long group, long index, Configuration members) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.SnapshotTaken].
  record SnapshotTaken(long group, long index, long bytes) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.SnapshotSent].
  record SnapshotSent(long group, NodeId to, long index) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.SnapshotInstalled].
  record SnapshotInstalled(long group, long index) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.ReplicasDiverged].
  record Diverged(long group, long index, SortedSet<NodeId> nodes, boolean decided)
      implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.ReplicasConsistent].
  record Agreed(long group, long index) implements OfGroup {}

  /// See [io.quorate.runtime.event.NodeEvent.PeerConnected].
  record PeerConnected(NodeId peer) implements Observation {}

  /// See [io.quorate.runtime.event.NodeEvent.PeerDisconnected].
  record PeerLost(NodeId peer) implements Observation {}

  /// See [io.quorate.runtime.event.NodeEvent.DiskFull].
  record DiskFull() implements Observation {}

  /// See [io.quorate.runtime.event.NodeEvent.DiskSpaceFreed].
  record DiskFreed() implements Observation {}

  /// See [io.quorate.runtime.event.NodeEvent.DiskStalled].
  record DiskStalled() implements Observation {}

  /// See [io.quorate.runtime.event.NodeEvent.DiskResumed].
  record DiskResumed(Duration stalledFor) implements Observation {}
}
