package io.quorate.server.members.facts;

import com.google.common.collect.Maps;
import io.quorate.runtime.DiskSpace;
import java.util.Map;
import java.util.Set;

/// The disk of a member, and the keyspaces on it.
///
/// @param disk unknown if the member has not answered, or runs a release before 0.7
/// @param replicas by group
/// @param limitedGroups the keyspaces that grow too much for the room on this disk
public record MemberSpace(DiskSpace disk, Map<Long, Stored> replicas, Set<Long> limitedGroups) {
  public static final MemberSpace UNKNOWN = new MemberSpace(DiskSpace.UNKNOWN, Map.of(), Set.of());

  /// @param fetchedBytes of the snapshot that the replica is fetching
  public record Stored(long bytesInUse, long fetchedBytes) {
    public static final Stored NOTHING = new Stored(0, 0);
  }

  static MemberSpace of(MemberReplicas known) {
    return new MemberSpace(
        known.last().disk(),
        Maps.transformValues(
            known.replicas(), each -> new Stored(each.bytes(), each.fetchedBytes())),
        Set.copyOf(known.last().limitedGroups()));
  }

  public Stored stored(long group) {
    return replicas.getOrDefault(group, Stored.NOTHING);
  }

  /// The bytes in use of all replicas.
  public long dataBytes() {
    return replicas.values().stream().mapToLong(Stored::bytesInUse).sum();
  }
}
