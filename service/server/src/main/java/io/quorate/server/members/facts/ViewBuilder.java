package io.quorate.server.members.facts;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.members.facts.MemberHealth.Replica;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Joins the answers to a poll with the cluster state.
final class ViewBuilder {

  private static final Comparator<Map.Entry<NodeId, Replica>> RECENCY =
      Comparator.comparing(ViewBuilder::leads)
          .thenComparingLong(each -> leads(each) ? each.getValue().epoch() : 0)
          .thenComparingLong(each -> each.getValue().configurationIndex());

  private final ClusterState state;
  private final PlacementReport report;
  private final List<MemberFacts> members;
  private final Map<NodeId, MemberFacts> facts;
  private final Map<Long, SortedMap<NodeId, Replica>> replicasByGroup = new HashMap<>();

  ViewBuilder(ClusterState state, List<MemberFacts> members, PlacementReport report) {
    this.state = state;
    this.members = members;
    this.facts = ClusterView.byId(members);
    this.report = report;
    for (MemberFacts member : members) {
      for (Replica replica : member.health().replicas()) {
        replicasByGroup
            .computeIfAbsent(replica.group(), _ -> new TreeMap<>())
            .put(member.id(), replica);
      }
    }
  }

  private static boolean leads(Map.Entry<NodeId, Replica> replica) {
    return replica.getValue().leader().equals(Optional.of(replica.getKey()));
  }

  ClusterView build(NodeId observer, Instant now, Catalogue catalogue, int ownVoters) {
    return new ClusterView(
        observer,
        now,
        members,
        catalogue.groups().stream().map(this::group).toList(),
        state.alarms(),
        state.archives(),
        state.placementSettings(),
        ownVoters);
  }

  private GroupView group(KeyspaceEntry entry) {
    long number = entry.group();
    SortedMap<NodeId, Replica> replicas = replicasByGroup.getOrDefault(number, new TreeMap<>());
    replicas.keySet().removeIf(member -> !entry.placement().isHeldBy(member));
    List<NodeId> wanted = wantedVoters(entry);
    return new GroupView(
        entry,
        configuration(number, replicas, wanted),
        leader(entry, replicas),
        wanted,
        (entry.placement().isMoving() || entry.limitsVoters(state.placementSettings()))
            && report.isHeld(number),
        report.weight(number),
        replicas,
        facts);
  }

  private List<NodeId> wantedVoters(KeyspaceEntry entry) {
    List<NodeId> chosen = List.copyOf(entry.chosenVoters(state.placementSettings()));
    return chosen.isEmpty()
        ? members.stream()
            .filter(member -> !member.isLearner())
            .map(MemberFacts::id)
            .sorted()
            .toList()
        : chosen;
  }

  /// The brief answer of a leader counts more than the health of its followers.
  private Configuration configuration(
      long group, Map<NodeId, Replica> replicas, List<NodeId> wanted) {
    List<NodeId> brief = report.voters(group);
    List<NodeId> otherwise = brief.isEmpty() ? wanted : brief;
    NodeId leader = report.leaders().get(group);
    if (leader != null && !replicas.containsKey(leader)) {
      return Configuration.of(brief);
    }
    return replicas.entrySet().stream()
        .filter(each -> !each.getValue().configuration().voters().isEmpty())
        .max(RECENCY)
        .map(each -> each.getValue().configuration())
        .orElseGet(() -> new Configuration(otherwise, List.of(), List.of()));
  }

  /// A follower's word counts only for a leader that has not answered for itself. A brief answer
  /// covers only keyspaces.
  private Optional<NodeId> leader(KeyspaceEntry entry, Map<NodeId, Replica> replicas) {
    return replicas.entrySet().stream()
        .filter(ViewBuilder::leads)
        .max(RECENCY)
        .map(Map.Entry::getKey)
        .or(() -> Optional.ofNullable(report.leaders().get(entry.group())))
        .or(() ->
            replicas.values().stream()
                .flatMap(replica -> replica.leader().stream())
                .filter(leader -> !replicas.containsKey(leader))
                .filter(leader -> entry.keyspace().isEmpty() || !report.isUp(leader))
                .findFirst());
  }
}
