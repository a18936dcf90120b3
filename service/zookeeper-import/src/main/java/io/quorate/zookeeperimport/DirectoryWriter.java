package io.quorate.zookeeperimport;

import io.quorate.backup.Backup;
import io.quorate.backup.ZooKeeperDirectory;
import io.quorate.backup.ZooKeeperDirectory.Exported;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.kv.Lease;
import io.quorate.kv.tree.ExportedTree;
import io.quorate.kv.tree.ImportedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.util.ZxidUtils;

/// Creates the data directory of a ZooKeeper server from the backup of a tree.
///
/// All sessions are kept, also those that cannot continue: their clients may rely on their locks
/// until the timeout.
public final class DirectoryWriter implements ZooKeeperDirectory.Writer {
  private static final int DEFAULT_JUTE_MAXBUFFER = 0xfffff;

  /// For [java.util.ServiceLoader].
  public DirectoryWriter() {}

  @Override
  public Exported write(Backup backup, Path data) throws IOException {
    if (ZooKeeperDirectory.contains(data)) {
      throw new IOException(
          "%s has or is a folder %s of ZooKeeper: move that folder aside, or name another dataDir"
              .formatted(data, ZooKeeperDirectory.FILES));
    }
    ExportedTree tree = new ExportedTree();
    backup.changes((change, _) -> tree.add(change));
    if (!tree.exists()) {
      throw new IOException(
          "%s has no znodes: save the whole cluster with 'quorate backup'"
              .formatted(backup.path()));
    }
    List<ImportedNode> nodes = tree.nodes();
    List<Lease> sessions = backup.leases();
    // ZooKeeper refuses a client that has seen a later zxid, as any new session after the backup
    // causes.
    long zxid = ZxidUtils.makeZxid(ZxidUtils.getEpochFromZxid(backup.revision()) + 1, 0);
    create(data, zxid, sessions, nodes);
    return new Exported(
        backup.revision(), nodes.size(), sessions.size(), warnings(tree, sessions, nodes));
  }

  /// The folder gets its name when it is complete. Like a backup, only its owner may read it.
  private static void create(Path data, long zxid, List<Lease> sessions, List<ImportedNode> nodes)
      throws IOException {
    Path unfinished = Files.createTempDirectory(Files.createDirectories(data), "unfinished-export");
    Path file = unfinished.resolve("%s.%x".formatted(FileSnap.SNAPSHOT_FILE_PREFIX, zxid));
    try {
      SnapshotFile.write(file, sessions, nodes);
      DurableFiles.sync(unfinished);
      DurableFiles.rename(unfinished, data.resolve(ZooKeeperDirectory.FILES));
    } finally {
      Files.deleteIfExists(file);
      Files.deleteIfExists(unfinished);
    }
  }

  private static List<String> warnings(
      ExportedTree tree, List<Lease> sessions, List<ImportedNode> nodes) {
    List<String> warnings = new ArrayList<>();
    long withTtl = nodes.stream().filter(node -> node.mode().hasTtl()).count();
    if (withTtl > 0) {
      warnings.add(
          "%,d znodes have a TTL: set extendedTypesEnabled=true in zoo.cfg, or ZooKeeper deletes them when it starts"
              .formatted(withTtl));
    }
    int largest = nodes.stream().mapToInt(node -> node.stat().dataLength()).max().orElse(0);
    if (largest > DEFAULT_JUTE_MAXBUFFER) {
      warnings.add(
          "the largest znode has %d bytes: start ZooKeeper with a larger -Djute.maxbuffer"
              .formatted(largest));
    }
    long expiring =
        sessions.stream()
            .filter(each -> !tree.hasSession(each.id(), SessionPassword.of(each.id())))
            .count();
    if (expiring > 0) {
      warnings.add(
          "%,d sessions did not begin in ZooKeeper, and expire there: their clients must open new ones"
              .formatted(expiring));
    }
    return warnings;
  }
}
