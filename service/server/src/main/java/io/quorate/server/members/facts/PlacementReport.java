package io.quorate.server.members.facts;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
  public static final PlacementReport NONE = new PlacementReport(Map.of());

  private final Map<NodeId, MemberReplicas> answers;
  private final Set<Long> heldGroups = new HashSet<>();
  private final Map<NodeId, MemberSpace> space = new HashMap<>();
  private final Supplier<Bytes> encodedLeaders;

  /// Looks at no replica: facts about a group are joined when they are asked for.
  PlacementReport(Map<NodeId, MemberReplicas> answers) {
    this.answers = new TreeMap<>(answers);
    this.answers.values().forEach(answer -> heldGroups.addAll(answer.last().heldGroups()));
    this.answers.forEach((member, answer) -> space.put(member, MemberSpace.of(answer)));
    this.encodedLeaders = Suppliers.memoize(() -> encode(leaders()))::get;
  }

  private MemberReplicas answerOf(NodeId member) {
    return answers.getOrDefault(member, MemberReplicas.NONE);
  }

  /// The replica that knows most about the members of its group.
  private Optional<Map.Entry<NodeId, MemberReport.Replica>> newest(long group) {
    Map.Entry<NodeId, MemberReport.Replica> newest = null;
    for (var answer : answers.entrySet()) {
      MemberReport.Replica replica = answer.getValue().replicas().get(group);
      if (replica != null
          && !replica.voters().isEmpty()
          && (newest == null || RECENCY.compare(replica, newest.getValue()) > 0)) {
        newest = Map.entry(answer.getKey(), replica);
      }
    }
    return Optional.ofNullable(newest);
  }

  /// A number for the state of a group that rests: its leader and a majority of its voters have the
  /// same epoch, and have applied logs that end at the same index. As for a linearizable read,
  /// nothing later was committed when the poll began, but no group was woken. So if two polls give
  /// the same mark, a read between them is still valid at the beginning of the second.
  ///
  /// The mark also changes when one of these replicas restarts or falls silent.
  public OptionalLong restMark(long group) {
    MemberReport.Replica leader = newest(group).map(Map.Entry::getValue).orElse(null);
    if (leader == null || !leader.leads() || leader.rest().equals(MemberReport.Rest.NONE)) {
      return OptionalLong.empty();
    }
    var mark =
        Hashing.murmur3_128().newHasher().putLong(leader.epoch()).putLong(leader.rest().index());
    int agreeing = 0;
    for (var answer : answers.entrySet()) {
      MemberReport.Replica replica = answer.getValue().replicas().get(group);
      if (replica != null
          && replica.epoch() == leader.epoch()
          && replica.rest().index() == leader.rest().index()) {
        agreeing += leader.voters().contains(answer.getKey()) ? 1 : 0;
        mark.putLong(replica.rest().instance());
      }
    }
    return 2 * agreeing > leader.voters().size()
        ? OptionalLong.of(mark.hash().asLong())
        : OptionalLong.empty();
  }

  /// True only if the member has said so.
  public boolean isHeapFull(NodeId member) {
    return answerOf(member).last().isHeapFull();
  }

  public boolean isUp(NodeId member) {
    return answers.containsKey(member);
  }

  /// Empty if the member has not answered, or only briefly.
  Optional<MemberHealth> healthOf(NodeId member) {
    return answerOf(member).health();
  }

  MemberSpace spaceOf(NodeId member) {
    return space.getOrDefault(member, MemberSpace.UNKNOWN);
  }

  MemberHealth.@Nullable Replica replicaHealth(long group, NodeId member) {
    return answerOf(member).healthByGroup().get(group);
  }

  Map<NodeId, MemberReplicas> answers() {
    return Collections.unmodifiableMap(answers);
  }

  public Bytes encodedLeaders() {
    return encodedLeaders.get();
  }

  /// Whether a member has answered, and has another announcement of the leaders than this one.
  /// Members of release 0.5 do not say which they have, and need one in each round.
  public boolean lacksAnnouncement(NodeId member, int checksum) {
    return isUp(member) && answerOf(member).last().announcedChecksum() != checksum;
  }

  /// Whether a replica cannot leave, because the copies that would remain are damaged.
  public boolean isHeld(long group) {
    return heldGroups.contains(group);
  }

  /// By group, for the groups whose leader has answered.
  public SortedMap<Long, NodeId> leaders() {
    SortedMap<Long, NodeId> leaders = new TreeMap<>();
    answers.values().stream()
        .flatMap(answer -> answer.replicas().values().stream())
        .filter(MemberReport.Replica::leads)
        .forEach(
            replica -> leaderOf(replica.group()).ifPresent(id -> leaders.put(replica.group(), id)));
    return leaders;
  }

  /// Empty unless it has answered.
  Optional<NodeId> leaderOf(long group) {
    return newest(group).filter(each -> each.getValue().leads()).map(Map.Entry::getKey);
  }

  /// Empty if no replica has answered.
  public List<NodeId> voters(long group) {
    return newest(group).map(each -> each.getValue().voters()).orElse(List.of());
  }

  /// Empty if no replica has answered.
  public Optional<Long> bytesInUse(long group) {
    return newest(group).map(each -> each.getValue().bytes());
  }

  /// How much a member has of the snapshot that it fetches; 0 without a fetch or an answer.
  public long fetchedBytes(long group, NodeId member) {
    return spaceOf(member).stored(group).fetchedBytes();
  }

  /// The load that a replica of a group puts on its member.
  double weight(long group) {
    double weight = 1;
    for (MemberReplicas answer : answers.values()) {
      MemberReport.Replica replica = answer.replicas().get(group);
      if (replica != null) {
        weight =
            Math.max(
                weight,
                1
                    + replica.bytes() / BYTES_PER_WEIGHT
                    + replica.operationsPerSecond() / RATE_PER_WEIGHT);
      }
    }
    return weight;
  }

  /// False only if the member has said so.
  boolean acceptsReplicas(NodeId member) {
    return answerOf(member).last().acceptsReplicas();
  }

  /// Leaders by group, as members announce them to each other.
  public static Bytes encode(Map<Long, NodeId> leaders) {
    Encoder out = new Encoder().u32(leaders.size());
    leaders.forEach((group, leader) -> out.u64(group).u64(leader.value()));
    return out.toBytes();
  }
}
