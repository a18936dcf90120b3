package io.quorate.wal.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;

/// Finds out which state files of a directory the snapshots there need.
final class NeededFiles {
  private final List<String> names;
  private final BlockFiles blockFiles;

  /// @param names all files of the directory
  NeededFiles(List<String> names, BlockFiles blockFiles) {
    this.names = names;
    this.blockFiles = blockFiles;
  }

  /// The groups that have state files.
  static Set<Long> groups(List<String> names) {
    return byGroup(names, StateFile::matcher).keySet();
  }

  /// The state files that no snapshot needs. If the header of a snapshot is damaged, those of its
  /// group are not among them.
  ///
  /// @param after only files with higher numbers count
  List<String> unneeded(long after) throws IOException {
    List<String> unneeded = new ArrayList<>();
    Map<Long, Set<String>> snapshots = byGroup(names, SnapshotStore.NAME::matcher);
    for (Map.Entry<Long, Set<String>> files : byGroup(names, StateFile::matcher).entrySet()) {
      long group = files.getKey();
      Optional<Set<String>> needed = neededBy(group, snapshots.getOrDefault(group, Set.of()));
      for (String file : files.getValue()) {
        Matcher name = StateFile.matcher(file);
        boolean isLater = name.matches() && SnapshotStore.parse(name.group(2)) > after;
        if (isLater && needed.isPresent() && !needed.get().contains(file)) {
          unneeded.add(file);
        }
      }
    }
    return unneeded;
  }

  /// The state files that a group's snapshots need; empty if that cannot be read.
  private Optional<Set<String>> neededBy(long group, Set<String> snapshots) throws IOException {
    Set<String> needed = new HashSet<>();
    for (String name : snapshots) {
      Matcher matcher = SnapshotStore.NAME.matcher(name);
      if (matcher.matches()) {
        try {
          blockFiles
              .header(name, group, SnapshotStore.parse(matcher.group(2)))
              .files()
              .forEach(file -> needed.add(file.name()));
        } catch (DamagedSnapshotException _) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(needed);
  }

  /// @param matchers find the number of the group in a name
  private static Map<Long, Set<String>> byGroup(
      List<String> names, Function<String, Matcher> matchers) {
    Map<Long, Set<String>> files = new TreeMap<>();
    for (String name : names) {
      Matcher matcher = matchers.apply(name);
      if (matcher.matches()) {
        files
            .computeIfAbsent(SnapshotStore.parse(matcher.group(1)), _ -> new TreeSet<>())
            .add(name);
      }
    }
    return files;
  }
}
