package io.quorate.cli.keyspace;

import io.quorate.client.ClusterPlacement;
import io.quorate.client.ClusterPlacement.ReplicaSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Members by keyspaces, for `quorate placement show`, `quorate status` and the console. IDs are
/// hexadecimal.
///
/// @param members sorted by zone and name
/// @param keyspaces those that need attention first, then by name
public record PlacementGrid(Policy policy, List<Column> members, List<Row> keyspaces) {
  /// @param defaultReplicas 0 for a replica on every member
  public record Policy(
      int defaultReplicas, boolean paused, long replaceAfterMs, int concurrentMoves) {
    static Policy of(ClusterPlacement.Policy policy) {
      return new Policy(
          policy.defaultReplicas(),
          policy.paused(),
          policy.replaceAfter().toMillis(),
          policy.concurrentMoves());
    }
  }

  /// A member.
  ///
  /// @param name the ID if the member has never started
  /// @param replicas how many of the keyspaces the member holds
  /// @param leads how many of the keyspaces the member leads
  public record Column(
      String id,
      String name,
      String zone,
      boolean up,
      boolean draining,
      long replicas,
      long leads) {}

  /// A keyspace.
  ///
  /// @param wantedReplicas 0 for a replica on every member
  /// @param replicas by the IDs of their members
  /// @param leader null if none is known
  public record Row(
      String name,
      long group,
      int wantedReplicas,
      Map<String, Replica> replicas,
      @Nullable String leader,
      State state,
      boolean moving) {}

  /// The part of a replica in the running move.
  public enum Replica {
    STAYING,
    JOINING,
    LEAVING
  }

  /// The most urgent state comes first.
  public enum State {
    NO_MAJORITY,
    RESTORING,
    HELD,
    UNDER_REPLICATED,
    MOVING,
    OK
  }

  /// @param askHeld the keyspaces whose moves wait for a repair; asked only if some keyspace moves
  public static PlacementGrid of(ClusterPlacement placement, Supplier<List<String>> askHeld) {
    List<String> held =
        placement.keyspaces().stream().anyMatch(ReplicaSet::moving) ? askHeld.get() : List.of();
    return new PlacementGrid(
        Policy.of(placement.policy()),
        placement.members().stream()
            .map(member -> column(member, placement.keyspaces()))
            .sorted(Comparator.comparing(Column::zone).thenComparing(Column::name))
            .toList(),
        placement.keyspaces().stream()
            .map(keyspace -> row(keyspace, held.contains(keyspace.name())))
            .sorted(Comparator.comparing(Row::state))
            .toList());
  }

  private static Column column(ClusterPlacement.Member member, List<ReplicaSet> keyspaces) {
    String id = Long.toHexString(member.id());
    return new Column(
        id,
        member.name().isEmpty() ? id : member.name(),
        member.zone(),
        member.up(),
        member.draining(),
        keyspaces.stream().filter(keyspace -> keyspace.replicas().contains(member.id())).count(),
        keyspaces.stream().filter(keyspace -> keyspace.leader() == member.id()).count());
  }

  private static Row row(ReplicaSet keyspace, boolean isHeld) {
    Map<String, Replica> replicas = new TreeMap<>();
    keyspace.replicas().forEach(id -> replicas.put(Long.toHexString(id), Replica.STAYING));
    keyspace.joining().forEach(id -> replicas.put(Long.toHexString(id), Replica.JOINING));
    keyspace.leaving().forEach(id -> replicas.put(Long.toHexString(id), Replica.LEAVING));
    return new Row(
        keyspace.name(),
        keyspace.group(),
        keyspace.wantedReplicas(),
        replicas,
        keyspace.leader() == 0 ? null : Long.toHexString(keyspace.leader()),
        state(keyspace, isHeld),
        keyspace.moving());
  }

  private static State state(ReplicaSet keyspace, boolean isHeld) {
    if (keyspace.lostMajority()) {
      return State.NO_MAJORITY;
    } else if (keyspace.restoring()) {
      return State.RESTORING;
    } else if (isHeld) {
      return State.HELD;
    } else if (keyspace.underReplicated()) {
      return State.UNDER_REPLICATED;
    }
    return keyspace.moving() ? State.MOVING : State.OK;
  }

  /// Whether the keyspace exists, but has no replica on the member.
  public boolean excludes(String memberId, String keyspace) {
    return keyspaces.stream()
        .anyMatch(row -> row.name.equals(keyspace) && !row.replicas.containsKey(memberId));
  }
}
