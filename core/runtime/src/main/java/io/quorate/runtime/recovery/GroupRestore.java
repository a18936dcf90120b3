package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.wal.Identity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates the directory of a founder of a new embedded cluster from [backups][GroupBackup].
///
/// The log of each group continues after the index of its backup, and its clock after that time.
/// The generation is derived from the backups and the founders, so nodes that differ in either
/// refuse each other.
public final class GroupRestore {
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  private GroupRestore() {}

  /// @throws IllegalArgumentException if there is no backup, two are of the same group, or one is
  ///   of the cluster in `identity`
  /// @throws IOException if a backup is damaged, or the directory is not empty
  public static void run(
      Path directory,
      Identity identity,
      EngineKind engine,
      Configuration founders,
      List<Path> files)
      throws IOException {
    Collection<GroupBackup.Verified> backups = verify(files, identity.clusterId());
    try (NewNode node = NewNode.create(directory, identity, engine, founders)) {
      long origin = 1;
      for (GroupBackup.Verified backup : backups) {
        GroupBackup header = backup.header();
        node.addGroup(header.group(), header.index(), header.millis(), backup::copyStateTo, engine);
        origin = origin * MIXER + backup.checksum();
      }
      for (NodeId founder : founders.voters()) {
        origin = origin * MIXER + founder.value();
      }
      node.restoredFrom(origin);
      node.finish(Map.of());
    }
  }

  private static Collection<GroupBackup.Verified> verify(List<Path> files, long cluster)
      throws IOException {
    if (files.isEmpty()) {
      throw new IllegalArgumentException("there is no backup to restore");
    }
    Map<Long, GroupBackup.Verified> byGroup = new TreeMap<>();
    for (Path file : files) {
      GroupBackup.Verified backup = GroupBackup.read(file, OutputStream.nullOutputStream());
      if (backup.header().cluster() == cluster) {
        throw new IllegalArgumentException(
            "%s is a backup of cluster %d: give the new cluster another number with Settings.withCluster"
                .formatted(file, cluster));
      }
      if (byGroup.put(backup.header().group(), backup) != null) {
        throw new IllegalArgumentException(
            "%s is a second backup of group %d".formatted(file, backup.header().group()));
      }
    }
    return byGroup.values();
  }
}
