package io.quorate.server.health;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.ArchiveList;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What one member, the observer, knows about its cluster at one moment. Immutable.
///
/// @param now by the observer's clock, for the dates of certificates
/// @param groups the cluster state comes first, and keyspaces are sorted by name after `default`
/// @param alarms those in the log
public record ClusterView(
    NodeId observer,
    Instant now,
    List<MemberView> members,
    List<GroupView> groups,
    AlarmList alarms,
    ArchiveList archives,
    boolean areMovesPaused) {

  GroupView clusterState() {
    return groups.getFirst();
  }

  /// Whether the observer is on a side without the cluster's majority. Groups that it finds without
  /// a majority may then work on another side.
  boolean isCutOff() {
    return clusterState().leader().isEmpty() && !clusterState().hasMajority();
  }

  /// A keyspace that is placed on this member, and of whose voters no majority has answered.
  public Optional<String> keyspaceWithoutMajorityOn(NodeId member) {
    return groups.stream()
        .filter(group -> !group.placement().isEverywhere() && group.placement().isHeldBy(member))
        .filter(group -> !group.hasMajority())
        .flatMap(group -> group.keyspace().stream())
        .findFirst();
  }

  Optional<MemberView> member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  public boolean answers(NodeId id) {
    return member(id).filter(MemberView::answers).isPresent();
  }

  String nameOf(NodeId id) {
    return member(id).map(MemberView::name).orElse(id.toString());
  }

  /// Such as `n1, n3`.
  String namesOf(Stream<NodeId> ids) {
    return ids.map(this::nameOf).sorted().collect(Collectors.joining(", "));
  }
}
