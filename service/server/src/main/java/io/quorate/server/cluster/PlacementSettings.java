package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The rules for placing replicas, and the facts about members that they need. Immutable. Only
/// current members are named here.
///
/// @param defaultReplicas of a new keyspace; 0 for a replica on every member
/// @param paused whether no new move begins
/// @param replaceAfter how long a member may be down before its replicas are replaced
/// @param concurrentMoves the largest number of keyspaces that move at a time
/// @param draining members that give up their replicas and get no new ones
/// @param zones of the members that have one
/// @param voters the wanted voters of the cluster's own groups; empty for all voting members
public record PlacementSettings(
    int defaultReplicas,
    boolean paused,
    Duration replaceAfter,
    int concurrentMoves,
    SortedSet<NodeId> draining,
    SortedMap<NodeId, String> zones,
    SortedSet<NodeId> voters) {
  public static final PlacementSettings DEFAULT =
      new PlacementSettings(
          0, false, Duration.ofMinutes(10), 2, new TreeSet<>(), new TreeMap<>(), new TreeSet<>());

  public PlacementSettings {
    draining = Collections.unmodifiableSortedSet(new TreeSet<>(draining));
    zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
    voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
  }

  /// Empty for a member without a zone.
  public String zoneOf(NodeId member) {
    return zones.getOrDefault(member, "");
  }

  /// The settings after a command that was not refused.
  public PlacementSettings after(PlacementCommand command) {
    return switch (command) {
      case PlacementCommand.Configure change ->
          new PlacementSettings(
              change.defaultReplicas().orElse(defaultReplicas),
              change.paused().orElse(paused),
              change.replaceAfter().orElse(replaceAfter),
              change.concurrentMoves().orElse(concurrentMoves),
              draining,
              zones,
              voters);
      case PlacementCommand.SetZone(var member, var zone) -> {
        SortedMap<NodeId, String> next = new TreeMap<>(zones);
        next.put(member, zone);
        next.remove(member, "");
        yield withMembers(draining, next, voters);
      }
      case PlacementCommand.SetDraining(var member, var isDraining) -> {
        SortedSet<NodeId> next = without(draining, member);
        if (isDraining) {
          next.add(member);
        }
        yield withMembers(next, zones, voters);
      }
      case PlacementCommand.SetVoters(var wanted) -> withMembers(draining, zones, wanted);
    };
  }

  /// The rules alone, for another cluster.
  public PlacementSettings withoutMembers() {
    return withMembers(DEFAULT.draining, DEFAULT.zones, DEFAULT.voters);
  }

  PlacementSettings withoutMember(NodeId removed) {
    SortedMap<NodeId, String> otherZones = new TreeMap<>(zones);
    otherZones.remove(removed);
    return withMembers(without(draining, removed), otherZones, without(voters, removed));
  }

  private static SortedSet<NodeId> without(SortedSet<NodeId> members, NodeId member) {
    SortedSet<NodeId> others = new TreeSet<>(members);
    others.remove(member);
    return others;
  }

  private PlacementSettings withMembers(
      SortedSet<NodeId> newDraining,
      SortedMap<NodeId, String> newZones,
      SortedSet<NodeId> newVoters) {
    return new PlacementSettings(
        defaultReplicas, paused, replaceAfter, concurrentMoves, newDraining, newZones, newVoters);
  }

  public void writeTo(Encoder out) {
    out.u32(defaultReplicas).flag(paused).u64(replaceAfter.toMillis()).u32(concurrentMoves);
    MemberFormat.writeIds(draining, out);
    out.u16(zones.size());
    zones.forEach((member, zone) -> out.u64(member.value()).text(zone));
    MemberFormat.writeIds(voters, out);
  }

  public static PlacementSettings read(Decoder<IOException> in) throws IOException {
    return new PlacementSettings(
        in.u32(),
        in.flag(),
        Duration.ofMillis(in.u64()),
        in.u32(),
        MemberFormat.readIds(in),
        readZones(in),
        MemberFormat.readIds(in));
  }

  private static SortedMap<NodeId, String> readZones(Decoder<IOException> in) throws IOException {
    SortedMap<NodeId, String> zones = new TreeMap<>();
    for (int count = in.u16(); count > 0; count--) {
      zones.put(new NodeId(in.u64()), in.text());
    }
    return zones;
  }
}
