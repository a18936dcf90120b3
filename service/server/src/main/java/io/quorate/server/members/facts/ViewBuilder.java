package io.quorate.server.members.facts;

import com.google.common.base.Suppliers;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.members.facts.MemberHealth.Replica;
import java.time.Instant;
import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Joins the answers to a poll with the cluster state. The groups are joined by the first thread
/// that looks at them, which is not the node's for findings and metrics.
final class ViewBuilder {

  private static final Comparator<Map.Entry<NodeId, Replica>> RECENCY =
      Comparator.comparing(ViewBuilder::leads)
          .thenComparingLong(each -> leads(each) ? each.getValue().epoch() : 0)
          .thenComparingLong(each -> each.getValue().configurationIndex());

  private final ClusterState state;
  private final PlacementReport report;
  private final List<MemberFacts> members;
  private final Map<NodeId, MemberFacts> facts;
  private final PlacementSettings settings;

  ViewBuilder(ClusterState state, List<MemberFacts> members, PlacementReport report) {
    this.state = state;
    this.members = members;
    this.facts = ClusterView.byId(members);
    this.report = report;
    this.settings = state.placementSettings();
  }

  private static boolean leads(Map.Entry<NodeId, Replica> replica) {
    return replica.getValue().leader().equals(Optional.of(replica.getKey()));
  }

  ClusterView build(NodeId observer, Instant now, Catalogue catalogue, int ownVoters) {
    Supplier<List<GroupView>> groups =
        Suppliers.memoize(() -> catalogue.groups().stream().map(this::group).toList())::get;
    return new ClusterView(
        observer,
        now,
        members,
        new AbstractList<>() {
          @Override
          public GroupView get(int index) {
            return groups.get().get(index);
          }

          @Override
          public int size() {
            return groups.get().size();
          }
        },
        state.alarms(),
        state.archives(),
        state.usedRevisions(),
        settings,
        ownVoters);
  }

  private GroupView group(KeyspaceEntry entry) {
    long number = entry.group();
    SortedMap<NodeId, Replica> replicas = new TreeMap<>();
    for (MemberFacts member : members) {
      Replica replica = report.replicaHealth(number, member.id());
      if (replica != null && entry.placement().isHeldBy(member.id())) {
        replicas.put(member.id(), replica);
      }
    }
    List<NodeId> wanted = wantedVoters(entry);
    return new GroupView(
        entry,
        configuration(number, replicas, wanted),
        leader(entry, replicas),
        wanted,
        (entry.placement().isMoving() || entry.limitsVoters(settings)) && report.isHeld(number),
        report.weight(number),
        replicas,
        facts);
  }

  private List<NodeId> wantedVoters(KeyspaceEntry entry) {
    List<NodeId> chosen = List.copyOf(entry.chosenVoters(settings));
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
    NodeId leader = report.leaderOf(group).orElse(null);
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
        .or(() -> report.leaderOf(entry.group()))
        .or(() ->
            replicas.values().stream()
                .flatMap(replica -> replica.leader().stream())
                .filter(leader -> !replicas.containsKey(leader))
                .filter(leader -> entry.keyspace().isEmpty() || !report.isUp(leader))
                .findFirst());
  }
}
