package io.quorate.wal.snapshot;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The state files on this disk that another member's snapshot can use, so that they are not
/// received again.
final class ReusableFiles {
  private final SnapshotStore store;
  private final BlockFiles blockFiles;

  /// Those that were received for snapshots which were not completed, by group.
  private final Map<Long, List<FileReference>> kept = new ConcurrentHashMap<>();

  /// The groups whose files may be damaged ([SnapshotStore#distrustFiles]).
  private final Set<Long> distrusted = ConcurrentHashMap.newKeySet();

  /// The files of these groups, and of given up states, that were read and are not damaged.
  private final Set<FileReference> intact = ConcurrentHashMap.newKeySet();

  ReusableFiles(SnapshotStore store, BlockFiles blockFiles) {
    this.store = store;
    this.blockFiles = blockFiles;
  }

  /// Keeps files that were received for a snapshot which is not complete, until the next one of the
  /// group is.
  void keep(long group, List<FileReference> received) {
    if (!received.isEmpty()) {
      kept.merge(
          group, received, (some, more) -> Stream.of(some, more).flatMap(List::stream).toList());
    }
  }

  /// Returns what [#keep] has kept. The caller owns the files from now on.
  List<FileReference> takeKept(long group) {
    return Optional.ofNullable(kept.remove(group)).orElse(List.of());
  }

  void deleteKept(long group) throws IOException {
    for (FileReference file : takeKept(group)) {
      store.deleteFile(file.name());
    }
  }

  /// The files with the content of these that the snapshots of the group need, too. They must not
  /// be deleted while a snapshot is received that uses them.
  Set<FileReference> shared(long group, List<FileReference> wanted) throws IOException {
    Set<FileReference> shared = new HashSet<>();
    for (Snapshot snapshot : store.list()) {
      for (FileReference file : snapshot.files()) {
        if (snapshot.group() == group
            && !store.isLeftover(snapshot)
            && wanted.stream().anyMatch(file::hasContentOf)
            && isUsable(file)) {
          shared.add(file);
        }
      }
    }
    return shared;
  }

  void distrust(long group) {
    intact.removeIf(file -> file.group() == group);
    distrusted.add(group);
  }

  /// Damage in a page is found when that is read. But if it is known that files of the group are
  /// damaged, each is read once.
  private boolean isUsable(FileReference file) throws IOException {
    try {
      if (!store.isGivenUp(file.group()) && !distrusted.contains(file.group())) {
        blockFiles.requireLength(file);
      } else if (!intact.contains(file)) {
        blockFiles.verify(file);
        intact.add(file);
      }
      return true;
    } catch (DamagedSnapshotException _) {
      return false;
    }
  }
}
