package io.quorate.server.health;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Placement;
import io.quorate.server.keyspace.status.GroupNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/// A group, as the observer of a [ClusterView] sees it.
///
/// @param keyspace empty for the cluster state and the decision log
/// @param configuration the newest one that a replica has reported; without any, the wanted one
/// @param leader as a replica knows it
/// @param wantedVoters the members that should vote
/// @param wantedCount how many should vote; the planner may not have found them all
/// @param isHeld whether a move waits for the repair of a damaged copy
/// @param replicas those that have answered
/// @param unchecked the holders whose release cannot report on its replica
public record GroupView(
    long number,
    Optional<String> keyspace,
    Placement placement,
    boolean isRestoring,
    Configuration configuration,
    Optional<NodeId> leader,
    List<NodeId> wantedVoters,
    int wantedCount,
    boolean isHeld,
    SortedMap<NodeId, MemberHealth.Replica> replicas,
    Set<NodeId> unchecked) {

  /// Such as `keyspace orders`, or `the cluster state`.
  String name() {
    String name = GroupNames.of(number, keyspace).orElse("group " + number);
    return keyspace.isPresent() ? name : "the " + name;
  }

  boolean isPresent(NodeId member) {
    return replicas.containsKey(member) || unchecked.contains(member);
  }

  int presentVoters() {
    return (int) configuration.voters().stream().filter(this::isPresent).count();
  }

  /// Whether a majority of the voters has answered.
  public boolean hasMajority() {
    return configuration.isQuorum(this::isPresent);
  }

  public boolean isUnderReplicated() {
    return presentVoters() < wantedCount;
  }

  /// How many more voters may fail; negative without a majority.
  int spareVoters() {
    return presentVoters() - (configuration.voters().size() / 2 + 1);
  }
}
