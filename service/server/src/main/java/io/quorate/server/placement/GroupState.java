package io.quorate.server.placement;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Placement;
import java.util.List;
import java.util.SortedSet;

/// A group, as the [Planner] sees it.
///
/// @param voters as the group's leader has reported them; empty if it has no leader
/// @param weight the load that a replica puts on its member; 0 if it does not move for balance
/// @param isHeld whether its move waits for the repair of a damaged copy
record GroupState(
    long number, Placement placement, List<NodeId> voters, double weight, boolean isHeld) {
  GroupState {
    voters = List.copyOf(voters);
  }

  GroupState(long number, Placement placement, List<NodeId> voters, double weight) {
    this(number, placement, voters, weight, false);
  }

  boolean hasLeader() {
    return !voters.isEmpty();
  }

  /// The wanted voters; empty for all members.
  SortedSet<NodeId> members() {
    return placement.members();
  }
}
