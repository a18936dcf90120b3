package io.quorate.server.members.facts;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.UsedRevisions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What one member, the observer, knows about its cluster at one moment. Immutable.
///
/// @param now by the observer's clock, for the dates of certificates
/// @param groups the cluster state comes first, and keyspaces are sorted by name after `default`
/// @param alarms those in the log
/// @param ownVoters how many members should vote in the cluster's own groups; see [OwnVoters]
public record ClusterView(
    NodeId observer,
    Instant now,
    List<MemberFacts> members,
    List<GroupView> groups,
    AlarmList alarms,
    ArchiveList archives,
    UsedRevisions revisions,
    PlacementSettings settings,
    int ownVoters) {
  /// The view after a change of each member's facts.
  public ClusterView withFacts(UnaryOperator<MemberFacts> change) {
    List<MemberFacts> changed = members.stream().map(change).toList();
    if (changed.equals(members)) {
      return this;
    }
    Map<NodeId, MemberFacts> byId = byId(changed);
    return new ClusterView(
        observer,
        now,
        changed,
        groups.stream().map(group -> group.withFacts(byId)).toList(),
        alarms,
        archives,
        revisions,
        settings,
        ownVoters);
  }

  static Map<NodeId, MemberFacts> byId(List<MemberFacts> members) {
    return members.stream().collect(Collectors.toMap(MemberFacts::id, member -> member));
  }

  public GroupView clusterState() {
    return groups.getFirst();
  }

  /// Whether the observer is on a side without the cluster's majority. Groups that it finds without
  /// a majority may then work on another side.
  public boolean isCutOff() {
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

  public Optional<MemberFacts> member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  public boolean answers(NodeId id) {
    return member(id).filter(MemberFacts::answers).isPresent();
  }

  public boolean isStalled(NodeId id) {
    return member(id).filter(MemberFacts::isStalled).isPresent();
  }

  /// Whether a member runs, and only its link to the observer is broken.
  public boolean isBehindBrokenLink(NodeId id) {
    return member(observer).filter(own -> own.brokenLinks().contains(id)).isPresent();
  }

  public String nameOf(NodeId id) {
    return member(id).map(MemberFacts::name).orElse(id.toString());
  }

  /// Such as `n1, n3`.
  public String namesOf(Stream<NodeId> ids) {
    return ids.map(this::nameOf).sorted().collect(Collectors.joining(", "));
  }
}
