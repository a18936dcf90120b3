package io.quorate.server.placement;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;

/// What the members that have answered a [MemberPoll] say about the keyspaces. Immutable.
public final class PlacementReport {
  /// So many bytes, and so many operations a second, each weigh as much as an empty, idle replica.
  private static final double BYTES_PER_WEIGHT = 256 << 20;

  private static final double RATE_PER_WEIGHT = 500;

  private static final Comparator<MemberReport.Replica> RECENCY =
      Comparator.comparing(MemberReport.Replica::leads)
          .thenComparingLong(MemberReport.Replica::configurationIndex)
          .thenComparingLong(MemberReport.Replica::epoch);

  /// Before any poll.
  static final PlacementReport NONE = new PlacementReport(Map.of());

  private final Map<NodeId, MemberReport> answers;
  private final Map<Long, MemberReport.Replica> newest = new HashMap<>();
  private final SortedMap<Long, NodeId> leaders = new TreeMap<>();
  private final Map<Long, Double> weights = new HashMap<>();
  private final Set<Long> heldGroups = new HashSet<>();
  private final Bytes encodedLeaders;

  PlacementReport(Map<NodeId, MemberReport> answers) {
    this.answers = new TreeMap<>(answers);
    this.answers.forEach(
        (member, answer) -> answer.replicas().forEach(replica -> add(member, replica)));
    this.answers.values().forEach(answer -> heldGroups.addAll(answer.heldGroups()));
    this.encodedLeaders = LeaderBalancer.encode(leaders);
  }

  private void add(NodeId member, MemberReport.Replica replica) {
    double weight =
        1 + replica.bytes() / BYTES_PER_WEIGHT + replica.operationsPerSecond() / RATE_PER_WEIGHT;
    weights.merge(replica.group(), weight, Math::max);
    MemberReport.Replica known = newest.get(replica.group());
    if (!replica.voters().isEmpty() && (known == null || RECENCY.compare(replica, known) > 0)) {
      newest.put(replica.group(), replica);
      if (replica.leads()) {
        leaders.put(replica.group(), member);
      }
    }
  }

  public boolean isUp(NodeId member) {
    return answers.containsKey(member);
  }

  /// What a member has answered to [MemberPoll#askForHealth]; empty if it has not, or runs 0.5.
  public Bytes healthOf(NodeId member) {
    MemberReport answer = answers.get(member);
    return answer == null ? Bytes.EMPTY : answer.health();
  }

  Map<NodeId, MemberReport> answers() {
    return Collections.unmodifiableMap(answers);
  }

  Bytes encodedLeaders() {
    return encodedLeaders;
  }

  /// Whether a member has answered, and has another announcement of the leaders than this one.
  /// Members of release 0.5 do not say which they have, and need one in each round.
  boolean lacksAnnouncement(NodeId member, int checksum) {
    MemberReport answer = answers.get(member);
    return answer != null && answer.announcedChecksum() != checksum;
  }

  /// Whether a replica cannot leave, because the copies that would remain are damaged.
  public boolean isHeld(long group) {
    return heldGroups.contains(group);
  }

  /// By group, for the groups whose leader has answered.
  public SortedMap<Long, NodeId> leaders() {
    return Collections.unmodifiableSortedMap(leaders);
  }

  /// Empty if no replica has answered.
  public List<NodeId> voters(long group) {
    MemberReport.Replica replica = newest.get(group);
    return replica == null ? List.of() : replica.voters();
  }

  /// Empty if no replica has answered.
  public Optional<Long> bytesInUse(long group) {
    return Optional.ofNullable(newest.get(group)).map(MemberReport.Replica::bytes);
  }

  /// How much a member has of the snapshot that it fetches; 0 without a fetch or an answer.
  long fetchedBytes(long group, NodeId member) {
    MemberReport answer = answers.get(member);
    return answer == null
        ? 0
        : answer.replicas().stream()
            .filter(replica -> replica.group() == group)
            .mapToLong(MemberReport.Replica::fetchedBytes)
            .sum();
  }

  /// The best members for a new keyspace.
  public SortedSet<NodeId> founders(ClusterState state, int replicas) {
    return new Planner(
            members(state, _ -> MemberState.Liveness.SILENT), keyspaces(state.catalogue()))
        .founders(replicas);
  }

  /// @param ofSilent the liveness of a member that has started once, and has not answered
  List<MemberState> members(ClusterState state, Function<NodeId, MemberState.Liveness> ofSilent) {
    PlacementSettings settings = state.placementSettings();
    List<MemberState> members = new ArrayList<>();
    for (Member member : state.members()) {
      NodeId id = new NodeId(member.id());
      MemberReport answer = answers.get(id);
      MemberState.Liveness liveness = MemberState.Liveness.UP;
      if (answer == null) {
        liveness = member.hasStarted() ? ofSilent.apply(id) : MemberState.Liveness.LOST;
      }
      if (!member.learner()) {
        members.add(
            new MemberState(
                id,
                settings.zoneOf(id),
                liveness,
                settings.draining().contains(id),
                answer == null || answer.acceptsReplicas()));
      }
    }
    return members;
  }

  List<GroupState> keyspaces(Catalogue catalogue) {
    return catalogue.entries().stream()
        .map(entry ->
            new GroupState(
                entry.group(),
                entry.placement(),
                leaders.containsKey(entry.group()) ? voters(entry.group()) : List.of(),
                weights.getOrDefault(entry.group(), 1.0),
                isHeld(entry.group())))
        .toList();
  }
}
