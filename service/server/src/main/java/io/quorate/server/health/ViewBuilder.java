package io.quorate.server.health;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.health.MemberHealth.Replica;
import io.quorate.server.health.MemberView.Contact;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.placement.PlacementReport;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins the answers to a poll with the cluster state.
final class ViewBuilder {
  private static final Logger LOG = LoggerFactory.getLogger(ViewBuilder.class);
  private static final ClusterVersion FIRST_WITH_POLLS = new ClusterVersion(0, 5);

  private static final Comparator<Map.Entry<NodeId, Replica>> RECENCY =
      Comparator.comparing(ViewBuilder::leads)
          .thenComparingLong(each -> leads(each) ? each.getValue().epoch() : 0)
          .thenComparingLong(each -> each.getValue().configurationIndex());

  private final ClusterState state;
  private final PlacementReport report;
  private final List<Member> listed;
  private final List<MemberView> members = new ArrayList<>();
  private final Map<Long, SortedMap<NodeId, Replica>> replicasByGroup = new HashMap<>();

  /// @param listed the members that were asked
  ViewBuilder(ClusterState state, List<Member> listed, PlacementReport report) {
    this.state = state;
    this.listed = listed;
    this.report = report;
  }

  private static boolean leads(Map.Entry<NodeId, Replica> replica) {
    return replica.getValue().leader().equals(Optional.of(replica.getKey()));
  }

  ClusterView build(NodeId observer, Instant now, EventNames names, List<MemberVersion> versions) {
    listed.forEach(member -> add(member, names, versions));
    members.sort(Comparator.comparing(MemberView::name));
    List<GroupView> groups = new ArrayList<>();
    groups.add(ownGroup(Keyspaces.CLUSTER_GROUP, Optional.empty()));
    groups.add(ownGroup(Keyspaces.DECISIONS_GROUP, Optional.empty()));

    for (KeyspaceEntry entry : state.catalogue().entries()) {
      groups.add(
          group(entry.group(), Optional.of(entry.name()), entry.placement(), entry.isRestoring()));
    }
    return new ClusterView(
        observer,
        now,
        members,
        groups,
        state.alarms(),
        state.archives(),
        state.placementSettings().paused());
  }

  private void add(Member member, EventNames names, List<MemberVersion> versions) {
    NodeId id = new NodeId(member.id());
    Optional<MemberHealth> health = healthOf(id);
    Contact contact = member.hasStarted() ? Contact.SILENT : Contact.NEVER_STARTED;
    if (report.isUp(id)) {
      contact = health.isPresent() ? Contact.ANSWERS : Contact.ANSWERS_BRIEFLY;
    } else if (versions.stream().anyMatch(each -> each.id().equals(id) && answersNoPoll(each))) {
      contact = Contact.CANNOT_BE_ASKED;
    }
    PlacementSettings settings = state.placementSettings();
    members.add(
        new MemberView(
            id,
            names.node(id).orElse(id.toString()),
            settings.zoneOf(id),
            member.learner(),
            settings.draining().contains(id),
            contact,
            health.orElse(MemberHealth.NONE)));
    for (Replica replica : members.getLast().health().replicas()) {
      replicasByGroup.computeIfAbsent(replica.group(), _ -> new TreeMap<>()).put(id, replica);
    }
  }

  private static boolean answersNoPoll(MemberVersion member) {
    return member.release().filter(release -> release.isBefore(FIRST_WITH_POLLS)).isPresent();
  }

  private Optional<MemberHealth> healthOf(NodeId member) {
    Bytes encoded = report.healthOf(member);
    try {
      return encoded.isEmpty() ? Optional.empty() : Optional.of(MemberHealth.decode(encoded));
    } catch (IOException e) {
      LOG.warn("cannot read the health of member {}: {}", member, e.getMessage());
      return Optional.empty();
    }
  }

  private GroupView ownGroup(long number, Optional<String> keyspace) {
    return group(number, keyspace, Placement.EVERYWHERE, false);
  }

  private GroupView group(
      long number, Optional<String> keyspace, Placement placement, boolean isRestoring) {
    SortedMap<NodeId, Replica> replicas = replicasByGroup.getOrDefault(number, new TreeMap<>());
    replicas.keySet().removeIf(member -> !placement.isHeldBy(member));
    List<NodeId> wanted = wantedVoters(number, placement);
    return new GroupView(
        number,
        keyspace,
        placement,
        isRestoring,
        configuration(number, replicas, wanted),
        leader(number, replicas),
        wanted,
        placement.replicas() > 0 ? placement.replicas() : wanted.size(),
        placement.isMoving() && report.isHeld(number),
        replicas,
        members.stream()
            .filter(member -> member.contact() != Contact.ANSWERS && !member.isDown())
            .map(MemberView::id)
            .filter(placement::isHeldBy)
            .collect(Collectors.toSet()));
  }

  private List<NodeId> wantedVoters(long group, Placement placement) {
    if (state.limitsVotersOf(group)) {
      return List.copyOf(state.placementSettings().voters());
    }
    return placement.isEverywhere()
        ? listed.stream()
            .filter(member -> !member.learner())
            .map(member -> new NodeId(member.id()))
            .toList()
        : List.copyOf(placement.members());
  }

  private Configuration configuration(
      long group, Map<NodeId, Replica> replicas, List<NodeId> wanted) {
    List<NodeId> brief = report.voters(group);
    List<NodeId> otherwise = brief.isEmpty() ? wanted : brief;
    return replicas.entrySet().stream()
        .filter(each -> !each.getValue().configuration().voters().isEmpty())
        .max(RECENCY)
        .map(each -> each.getValue().configuration())
        .orElseGet(() -> new Configuration(otherwise, List.of(), List.of()));
  }

  /// A follower's word counts only for a leader that has not answered for itself.
  private Optional<NodeId> leader(long group, Map<NodeId, Replica> replicas) {
    return replicas.entrySet().stream()
        .filter(ViewBuilder::leads)
        .max(RECENCY)
        .map(Map.Entry::getKey)
        .or(() -> Optional.ofNullable(report.leaders().get(group)))
        .or(() ->
            replicas.values().stream()
                .flatMap(replica -> replica.leader().stream())
                .filter(leader -> !replicas.containsKey(leader))
                .findFirst());
  }
}
