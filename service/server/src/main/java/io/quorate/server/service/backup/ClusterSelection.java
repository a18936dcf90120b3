package io.quorate.server.service.backup;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The keyspaces in a backup of the cluster. A request names them in place of a keyspace: `*` for
/// all, and `*!a!b` for all except `a` and `b`.
public record ClusterSelection(List<String> excluded) {
  public ClusterSelection {
    excluded = List.copyOf(excluded);
  }

  /// Empty for the name of a keyspace.
  static Optional<ClusterSelection> parse(String text) {
    return text.equals("*") || text.startsWith("*!")
        ? Optional.of(new ClusterSelection(Stream.of(text.split("!", -1)).skip(1).toList()))
        : Optional.empty();
  }

  public String text() {
    return Stream.concat(Stream.of("*"), excluded.stream()).collect(Collectors.joining("!"));
  }
}
