package io.quorate.server.members.change;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.GroupHost;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The removals and moves that an operator has forced through this server. It [tells all
/// members][GroupHost#forceRemoval] until each has ended, was refused or was cancelled.
///
/// Used on the node's thread.
public final class ForcedChanges {
  private final ClusterState state;
  private final GroupHost node;
  private final Predicate<NodeId> isInSomeGroup;
  private final Duration requestTimeout;
  private final Duration electionTimeout;

  /// By member, and by the group of a keyspace: until when the change need not have begun, because
  /// its request follows the one that forces it.
  private final Map<NodeId, Long> removals = new TreeMap<>();

  private final Map<Long, Long> moves = new TreeMap<>();
  private long repeatAt;

  /// @param isInSomeGroup whether a group that is on every member still has a node
  ForcedChanges(
      ClusterState state, GroupHost node, Predicate<NodeId> isInSomeGroup, Membership.Rules rules) {
    this.state = state;
    this.node = node;
    this.isInSomeGroup = isInSomeGroup;
    this.requestTimeout = rules.timeout();
    this.electionTimeout = rules.electionTimeout();
  }

  public void forceRemoval(NodeId member) {
    removals.put(member, node.now() + requestTimeout.toNanos());
    announce();
  }

  public void forceMoves(long group) {
    moves.put(group, node.now() + requestTimeout.toNanos());
    announce();
  }

  /// Whether the member has left the list of members. Some groups may still have it.
  public boolean isRemoved(NodeId member) {
    return state.hasRemoved(member.value());
  }

  void reconcile() {
    if ((!removals.isEmpty() || !moves.isEmpty()) && node.now() - repeatAt >= 0) {
      announce();
    }
  }

  private void announce() {
    long now = node.now();
    repeatAt = now + electionTimeout.toNanos();
    removals.entrySet().removeIf(each -> now - each.getValue() > 0 && !isLeaving(each.getKey()));
    moves.entrySet().removeIf(each -> now - each.getValue() > 0 && !isToMove(each.getKey()));
    removals.keySet().forEach(member -> node.forceRemoval(member, OptionalLong.empty()));
    for (long group : moves.keySet()) {
      placementOf(group).leaving().forEach(from -> node.forceRemoval(from, OptionalLong.of(group)));
    }
  }

  private boolean isLeaving(NodeId member) {
    if (!isRemoved(member)) {
      return state.placementSettings().draining().contains(member);
    }
    return isInSomeGroup.test(member)
        || state.catalogue().entries().stream()
            .map(KeyspaceEntry::placement)
            .anyMatch(placement -> !placement.isEverywhere() && placement.isHeldBy(member));
  }

  /// A move to fewer replicas may have to wait for its turn.
  private boolean isToMove(long group) {
    Placement placement = placementOf(group);
    int present = placement.isEverywhere() ? state.members().size() : placement.members().size();
    return placement.isMoving() || (placement.replicas() > 0 && present > placement.replicas());
  }

  private Placement placementOf(long group) {
    return state
        .catalogue()
        .ofGroup(group)
        .map(KeyspaceEntry::placement)
        .orElse(Placement.EVERYWHERE);
  }
}
