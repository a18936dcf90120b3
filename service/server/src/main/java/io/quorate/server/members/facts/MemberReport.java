package io.quorate.server.members.facts;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.DiskSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A member's answer to a [MemberPoll]. Later releases may append fields.
///
/// @param acceptsReplicas whether the member has published its zone, and has room
/// @param heldGroups those that the member leads, and whose move waits for the repair of a copy
/// @param stamp changes with everything in the report but sizes, rates and small changes of the
///   disk; [#NO_STAMP] up to release 0.5
/// @param announcedChecksum identifies the list of leaders that the member knows; 0 without one
/// @param health empty in a brief answer
/// @param disk unknown up to release 0.6
/// @param limitedGroups see [MemberSpace#limitedGroups]
/// @param isHeapFull whether the member has as many replicas as its heap allows
public record MemberReport(
    boolean acceptsReplicas,
    List<Replica> replicas,
    List<Long> heldGroups,
    long stamp,
    int announcedChecksum,
    Bytes health,
    DiskSpace disk,
    List<Long> limitedGroups,
    boolean isHeapFull,
    Scope scope) {
  static final long NO_STAMP = 0;

  MemberReport(boolean acceptsReplicas, List<Replica> replicas) {
    this(
        acceptsReplicas,
        replicas,
        List.of(),
        NO_STAMP,
        0,
        Bytes.EMPTY,
        DiskSpace.UNKNOWN,
        List.of(),
        false,
        Scope.UNVERSIONED);
  }

  /// The replicas that a report and its health list. Conditions and held groups are always
  /// complete.
  ///
  /// @param version with which the next request asks for the changes after this report
  /// @param isPartial whether the other replicas are as in the version of the request
  /// @param removed the groups that the member has given up since then
  public record Scope(long version, boolean isPartial, List<Long> removed) {
    static final Scope UNVERSIONED = new Scope(0, false, List.of());
  }

  /// A replica that knows a leader, and has applied its whole log.
  ///
  /// @param instance differs after a restart, and for a replica that has returned
  public record Rest(long index, long instance) {
    /// Of any other replica, and of all up to release 0.6.
    public static final Rest NONE = new Rest(0, 0);
  }

  /// @param voters empty if the replica has not joined its group yet
  /// @param operationsPerSecond the average of some minutes
  /// @param fetchedBytes of the snapshot that the replica is fetching
  public record Replica(
      long group,
      long epoch,
      boolean leads,
      long configurationIndex,
      List<NodeId> voters,
      long bytes,
      long operationsPerSecond,
      long fetchedBytes,
      Rest rest) {
    private Replica with(Rest known) {
      return new Replica(
          group,
          epoch,
          leads,
          configurationIndex,
          voters,
          bytes,
          operationsPerSecond,
          fetchedBytes,
          known);
    }
  }

  Bytes encode() {
    Encoder out = new Encoder().flag(acceptsReplicas).u32(replicas.size());
    for (Replica replica : replicas) {
      out.u64(replica.group).u64(replica.epoch).flag(replica.leads).u64(replica.configurationIndex);
      out.u16(replica.voters.size());
      replica.voters.forEach(voter -> out.u64(voter.value()));
      out.u64(replica.bytes).u64(replica.operationsPerSecond).u64(replica.fetchedBytes);
    }
    heldGroups.forEach(out.u32(heldGroups.size())::u64);
    out.u64(stamp).u32(announcedChecksum).bytes(health);
    out.u64(disk.totalBytes()).u64(disk.freeBytes());
    limitedGroups.forEach(out.u32(limitedGroups.size())::u64);
    out.flag(isHeapFull).u64(scope.version).flag(scope.isPartial);
    scope.removed.forEach(out.u32(scope.removed.size())::u64);
    replicas.forEach(replica -> out.u64(replica.rest.index).u64(replica.rest.instance));
    return out.toBytes();
  }

  static MemberReport decode(Bytes bytes) throws IOException {
    Decoder<IOException> in = Decoder.of(bytes, IOException::new);
    boolean acceptsReplicas = in.flag();
    List<Replica> replicas = new ArrayList<>();
    for (int count = in.u32(); count > 0; count--) {
      replicas.add(
          new Replica(
              in.u64(),
              in.u64(),
              in.flag(),
              in.u64(),
              readVoters(in),
              in.u64(),
              in.u64(),
              in.u64(),
              Rest.NONE));
    }
    // The reports of earlier releases end before one of the following fields.
    List<Long> held = readGroups(in);
    long stamp = in.atEnd() ? NO_STAMP : in.u64();
    int announced = in.atEnd() ? 0 : in.u32();
    Bytes health = in.atEnd() ? Bytes.EMPTY : in.bytes();
    DiskSpace disk = in.atEnd() ? DiskSpace.UNKNOWN : new DiskSpace(in.u64(), in.u64());
    List<Long> limited = readGroups(in);
    boolean isHeapFull = !in.atEnd() && in.flag();
    Scope scope = in.atEnd() ? Scope.UNVERSIONED : new Scope(in.u64(), in.flag(), readGroups(in));
    for (int i = 0; i < replicas.size() && !in.atEnd(); i++) {
      replicas.set(i, replicas.get(i).with(new Rest(in.u64(), in.u64())));
    }
    return new MemberReport(
        acceptsReplicas,
        replicas,
        held,
        stamp,
        announced,
        health,
        disk,
        limited,
        isHeapFull,
        scope);
  }

  private static List<Long> readGroups(Decoder<IOException> in) throws IOException {
    List<Long> groups = new ArrayList<>();
    for (int count = in.atEnd() ? 0 : in.u32(); count > 0; count--) {
      groups.add(in.u64());
    }
    return groups;
  }

  private static List<NodeId> readVoters(Decoder<IOException> in) throws IOException {
    List<NodeId> voters = new ArrayList<>();
    for (int count = in.u16(); count > 0; count--) {
      voters.add(new NodeId(in.u64()));
    }
    return voters;
  }
}
