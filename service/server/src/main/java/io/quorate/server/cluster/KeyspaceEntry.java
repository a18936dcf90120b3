package io.quorate.server.cluster;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import java.util.regex.Pattern;

/// A keyspace in the [Catalogue].
///
/// @param group the group that stores the keys; its number is never reused
/// @param founders the first members of the group
/// @param engine the consensus protocol of the group on all members, independent of their flag
///   `--engine`
/// @param isRestoring whether the keyspace refuses clients until a backup is loaded into it
public record KeyspaceEntry(
    String name,
    long group,
    Configuration founders,
    EngineName engine,
    Quota quota,
    KeyspaceLimits limits,
    Placement placement,
    boolean isRestoring) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,62}[a-z0-9])?");

  /// The keyspace that every cluster has. It is not in the catalogue.
  public static final String DEFAULT = "default";

  public static final long DEFAULT_GROUP = 2;

  /// The keyspace of ZooKeeper's clients, which is placed like the cluster's own groups.
  public static final String OF_TREES = "zookeeper";

  /// Describes valid names.
  public static final String NAME_RULE =
      "1 to 64 of a-z, 0-9, '.', '_' and '-', with a letter or digit at both ends";

  public KeyspaceEntry {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "invalid keyspace name '%s': use %s".formatted(name, NAME_RULE));
    }
  }

  /// A keyspace on every member, whose only limit is its quota.
  public KeyspaceEntry(
      String name, long group, Configuration founders, EngineName engine, Quota quota) {
    this(name, group, founders, engine, quota, KeyspaceLimits.NONE, Placement.EVERYWHERE);
  }

  /// A keyspace that is open to clients.
  public KeyspaceEntry(
      String name,
      long group,
      Configuration founders,
      EngineName engine,
      Quota quota,
      KeyspaceLimits limits,
      Placement placement) {
    this(name, group, founders, engine, quota, limits, placement, false);
  }

  KeyspaceEntry withRestoring(boolean changed) {
    return new KeyspaceEntry(name, group, founders, engine, quota, limits, placement, changed);
  }

  public KeyspaceEntry withQuota(Quota changed) {
    return new KeyspaceEntry(
        name, group, founders, engine, changed, limits, placement, isRestoring);
  }

  public KeyspaceEntry withLimits(KeyspaceLimits changed) {
    return new KeyspaceEntry(name, group, founders, engine, quota, changed, placement, isRestoring);
  }

  public KeyspaceEntry withPlacement(Placement changed) {
    return new KeyspaceEntry(name, group, founders, engine, quota, limits, changed, isRestoring);
  }

  /// Whether the formats of release 0.4 cannot hold this entry.
  public boolean hasLimitsOrPlacement() {
    return !limits.equals(KeyspaceLimits.NONE)
        || !placement.equals(Placement.EVERYWHERE)
        || isRestoring;
  }

  /// Whether this is a valid name of a keyspace.
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }
}
