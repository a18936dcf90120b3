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
public record KeyspaceEntry(
    String name, long group, Configuration founders, EngineName engine, Quota quota) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,62}[a-z0-9])?");

  /// Describes valid names.
  public static final String NAME_RULE =
      "1 to 64 of a-z, 0-9, '.', '_' and '-', with a letter or digit at both ends";

  public KeyspaceEntry {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "invalid keyspace name '%s': use %s".formatted(name, NAME_RULE));
    }
  }

  /// Whether this is a valid name of a keyspace.
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }
}
