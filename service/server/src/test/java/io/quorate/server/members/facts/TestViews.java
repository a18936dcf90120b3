package io.quorate.server.members.facts;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.Quota;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.server.members.facts.MemberFacts.Contact;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Views of a cluster whose members have answered a poll as a test wants.
public final class TestViews {
  private TestViews() {}

  public static MemberFacts member(NodeId id, String zone, Contact contact, boolean isDraining) {
    return new MemberFacts(
        id,
        "n" + id.value(),
        zone,
        false,
        isDraining,
        false,
        contact,
        true,
        MemberSpace.UNKNOWN,
        MemberHealth.NONE,
        true);
  }

  public static MemberFacts reporting(MemberFacts member, MemberHealth health) {
    return new MemberFacts(
        member.id(),
        member.name(),
        member.zone(),
        false,
        member.isDraining(),
        false,
        member.contact(),
        true,
        member.space(),
        health,
        health.canWrite());
  }

  public static MemberFacts withSpace(MemberFacts member, MemberSpace space) {
    return new MemberFacts(
        member.id(),
        member.name(),
        member.zone(),
        false,
        member.isDraining(),
        false,
        member.contact(),
        true,
        space,
        member.health(),
        true);
  }

  public static KeyspaceEntry tenant(String name, long group, Placement placement) {
    return new KeyspaceEntry(name, group, Configuration.UNKNOWN, EngineName.RAFT, Quota.DEFAULT)
        .withPlacement(placement);
  }

  /// Each voter that answers has a replica. The first one that is not behind leads, if a majority
  /// answers.
  public static GroupView group(
      KeyspaceEntry entry,
      Configuration configuration,
      PlacementSettings settings,
      List<MemberFacts> members,
      Set<NodeId> behind) {
    List<NodeId> up =
        members.stream()
            .filter(MemberFacts::answers)
            .map(MemberFacts::id)
            .filter(configuration::isVoter)
            .toList();
    Optional<NodeId> leader =
        up.stream()
            .filter(id -> !behind.contains(id) && configuration.isQuorum(up::contains))
            .findFirst();
    SortedMap<NodeId, MemberHealth.Replica> replicas = new TreeMap<>();
    for (NodeId id : up) {
      replicas.put(
          id,
          new MemberHealth.Replica(
              entry.group(),
              1,
              leader,
              1,
              configuration,
              !behind.contains(id),
              0,
              Duration.ZERO,
              Duration.ZERO,
              List.of(),
              0,
              Quota.DEFAULT));
    }
    return new GroupView(
        entry,
        configuration,
        leader,
        List.copyOf(entry.chosenVoters(settings)),
        false,
        1,
        replicas,
        byId(members));
  }

  public static Map<NodeId, MemberFacts> byId(List<MemberFacts> members) {
    return ClusterView.byId(members);
  }

  public static ClusterView cluster(
      List<MemberFacts> members,
      List<GroupView> groups,
      PlacementSettings settings,
      int ownVoters) {
    return new ClusterView(
        members.getLast().id(),
        Instant.EPOCH,
        members,
        groups,
        new AlarmList(new TreeSet<>()),
        ArchiveList.EMPTY,
        UsedRevisions.NONE,
        settings,
        ownVoters);
  }

  /// A poll in which member 1 leads a group of this size, and member 2 fetches it.
  public static PlacementReport fetching(long group, long bytes, long fetchedBytes) {
    var source =
        new MemberReport.Replica(
            group, 1, true, 1, List.of(new NodeId(1)), bytes, 0, 0, MemberReport.Rest.NONE);
    var target =
        new MemberReport.Replica(
            group, 1, false, 0, List.of(), 0, 0, fetchedBytes, MemberReport.Rest.NONE);
    return new PlacementReport(
        Map.of(
            new NodeId(1),
            MemberReplicas.of(new MemberReport(true, List.of(source))),
            new NodeId(2),
            MemberReplicas.of(new MemberReport(true, List.of(target)))));
  }
}
