package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The members that hold the replicas of a keyspace. Immutable.
///
/// A move has two steps: [KeyspaceCommand.Move] names the new members, and [KeyspaceCommand.Settle]
/// records that the group has reached them. Between the steps, former holders keep their replicas.
///
/// @param replicas the number of replicas that the operator wants; 0 for one on every member.
///   `members` follows a change of this number by moves
/// @param members the wanted voters of the group; empty for all members of the cluster. A removed
///   member stays here until a move replaces it
/// @param leaving former holders that the group may still need
/// @param settledIndex the index, in the group's log, of the configuration that ended the last move
/// @param version grows with every change, so that a command that is based on an old placement is
///   refused
public record Placement(
    int replicas,
    SortedSet<NodeId> members,
    SortedSet<NodeId> leaving,
    boolean isMoving,
    long settledIndex,
    long version) {
  /// The placement of a keyspace that was always on every member.
  public static final Placement EVERYWHERE = of(0, List.of());

  public Placement {
    members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
    leaving = Collections.unmodifiableSortedSet(new TreeSet<>(leaving));
  }

  /// The placement of a new keyspace.
  public static Placement of(int replicas, Collection<NodeId> founders) {
    return new Placement(replicas, new TreeSet<>(founders), new TreeSet<>(), false, 0, 0);
  }

  /// Whether every member holds a replica now, whatever [#replicas] asks for.
  public boolean isEverywhere() {
    return members.isEmpty();
  }

  public boolean isHeldBy(NodeId member) {
    return isEverywhere() || members.contains(member) || leaving.contains(member);
  }

  public Placement withReplicas(int count) {
    return count == replicas
        ? this
        : new Placement(count, members, leaving, isMoving, settledIndex, version + 1);
  }

  /// Begins a move, or redirects the running one. Every holder remains a holder.
  ///
  /// @param targets empty for all members
  /// @param cluster all members of the cluster
  public Placement movedTo(Collection<NodeId> targets, Collection<NodeId> cluster) {
    SortedSet<NodeId> former = new TreeSet<>();
    if (!targets.isEmpty()) {
      former.addAll(isEverywhere() ? cluster : members);
      former.addAll(leaving);
      former.removeAll(targets);
    }
    return new Placement(replicas, new TreeSet<>(targets), former, true, settledIndex, version + 1);
  }

  /// Ends the running move. The index falls if a recovery of the quorum has continued a short log.
  public Placement settledAt(long configurationIndex) {
    return new Placement(
        replicas, members, new TreeSet<>(), false, configurationIndex, version + 1);
  }

  void writeTo(Encoder out) {
    out.u32(replicas);
    MemberFormat.writeIds(members, out);
    MemberFormat.writeIds(leaving, out);
    out.flag(isMoving).u64(settledIndex).u64(version);
  }

  static Placement read(Decoder<IOException> in) throws IOException {
    return new Placement(
        in.u32(),
        MemberFormat.readIds(in),
        MemberFormat.readIds(in),
        in.flag(),
        in.u64(),
        in.u64());
  }
}
