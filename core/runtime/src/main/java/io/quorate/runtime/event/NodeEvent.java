package io.quorate.runtime.event;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.SortedSet;
import org.apiguardian.api.API;

/// An event that a node has seen itself. What an event says about other nodes may already be out of
/// date.
@API(status = STABLE)
public sealed interface NodeEvent {
  /// An event of one group on this node.
  sealed interface OfGroup extends NodeEvent {
    long group();
  }

  // ---- leaders

  /// This node knows a new leader, which may be itself.
  ///
  /// @param epoch Raft's term, or the round of Multi-Paxos's ballot
  record LeaderElected(long group, long epoch, NodeId leader) implements OfGroup {}

  /// This node no longer knows a leader.
  ///
  /// @param epoch the node's current epoch
  record LeaderLost(long group, long epoch, NodeId former) implements OfGroup {}

  /// The node has entered a new epoch. It knew no leader before and knows none now.
  record EpochChanged(long group, long epoch) implements OfGroup {}

  /// This node is the leader and starts to transfer the leadership to `target`.
  record LeaderTransferStarted(long group, NodeId target) implements OfGroup {}

  /// @param succeeded whether the target is the leader now
  record LeaderTransferEnded(long group, NodeId target, boolean succeeded) implements OfGroup {}

  /// This node needed more than a tenth of the election timeout to reach a quorum.
  record QuorumSlow(long group, Duration broadcastTime) implements OfGroup {}

  // ---- groups and their members

  record GroupHosted(long group) implements OfGroup {}

  record GroupDropped(long group) implements OfGroup {}

  /// The group uses these members from now on, whether the change is committed or not.
  ///
  /// @param index of the log entry that contains them
  record MembersChanged(long group, long index, Configuration members) implements OfGroup {}

  // ---- state machines

  record SnapshotTaken(long group, long index, long bytes) implements OfGroup {}

  /// Another member has received the whole snapshot.
  record SnapshotSent(long group, NodeId to, long index) implements OfGroup {}

  /// Another member's snapshot has replaced the state.
  record SnapshotInstalled(long group, long index) implements OfGroup {}

  /// The replicas' states differ.
  ///
  /// @param majorityAgrees whether a majority has the same state; `nodes` are then the others
  record ReplicasDiverged(long group, long index, SortedSet<NodeId> nodes, boolean majorityAgrees)
      implements OfGroup {}

  /// Replicas that had diverged are consistent again.
  record ReplicasConsistent(long group, long index) implements OfGroup {}

  // ---- the node

  /// The node can send to this peer.
  record PeerConnected(NodeId peer) implements NodeEvent {}

  record PeerDisconnected(NodeId peer) implements NodeEvent {}

  /// The log cannot grow any further.
  record DiskFull() implements NodeEvent {}

  record DiskSpaceFreed() implements NodeEvent {}

  /// A write was not durable after an election timeout.
  record DiskStalled() implements NodeEvent {}

  record DiskResumed(Duration stalledFor) implements NodeEvent {}
}
