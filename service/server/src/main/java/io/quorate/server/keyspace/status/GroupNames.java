package io.quorate.server.keyspace.status;

import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.Optional;

/// What the groups of a server store, in words. Operators see the numbers of groups in logs and
/// metrics.
public final class GroupNames {
  private GroupNames() {}

  /// @param keyspace the keyspace that the group stores, if it stores one
  /// @return empty if the group is unknown
  public static Optional<String> of(long group, Optional<String> keyspace) {
    return keyspace
        .map(name -> "keyspace " + name)
        .or(() -> Catalogue.INITIAL.ofGroup(group).map(KeyspaceEntry::title));
  }

  /// The name and the number: `keyspace orders (group 1000)`.
  public static String withNumber(long group, Optional<String> keyspace) {
    return of(group, keyspace)
        .map(name -> "%s (group %d)".formatted(name, group))
        .orElseGet(() -> "group " + group);
  }
}
