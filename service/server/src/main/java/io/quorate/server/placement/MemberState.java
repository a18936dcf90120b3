package io.quorate.server.placement;

import io.quorate.protocol.NodeId;

/// A voting member of the cluster, as the [Planner] sees it.
///
/// @param zone empty if the member shares a zone with no other
/// @param acceptsReplicas false if the member has reported that it cannot take another replica
record MemberState(
    NodeId id, String zone, Liveness liveness, boolean isDraining, boolean acceptsReplicas) {
  enum Liveness {
    /// The member has answered the last poll.
    UP,
    /// The member may just be slow. No move to it begins.
    SILENT,
    /// Moves to the member are cancelled.
    DOWN,
    /// The member's replicas are replaced.
    LOST
  }

  static MemberState removed(NodeId id) {
    return new MemberState(id, "", Liveness.LOST, true, false);
  }

  boolean isUp() {
    return liveness == Liveness.UP;
  }

  boolean isDown() {
    return liveness == Liveness.DOWN || liveness == Liveness.LOST;
  }

  boolean needsReplacement() {
    return isDraining || liveness == Liveness.LOST;
  }

  boolean canReceive() {
    return isUp() && acceptsReplicas && !isDraining;
  }
}
