package io.quorate.zookeeperimport;

import io.quorate.backup.ZooKeeperDirectory;
import io.quorate.backup.ZooKeeperDirectory.Content;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.util.ZxidUtils;

/// Reads the znodes and sessions in the directories of a ZooKeeper server.
public final class DirectoryReader implements ZooKeeperDirectory.Reader {
  /// For [java.util.ServiceLoader].
  public DirectoryReader() {}

  @Override
  public Content read(Path data, Optional<Path> logs) throws IOException {
    Path snapshotFolder = folderOfFiles(data);
    Path logFolder = folderOfFiles(logs.orElse(data));
    boolean hasLogs = !Database.files(logFolder, FileTxnLog.LOG_FILE_PREFIX).isEmpty();
    if (!hasLogs && (logs.isEmpty() || !Files.isSameFile(logFolder, snapshotFolder))) {
      throw new IOException(
          "%s has no transaction logs, so its last changes are missing. Name the dataLogDir of zoo.cfg with --zookeeper-log-dir; to import the snapshot alone, name the dataDir there"
              .formatted(logs.orElse(data)));
    } else if (!hasLogs
        && Database.files(snapshotFolder, FileSnap.SNAPSHOT_FILE_PREFIX).isEmpty()) {
      throw new IOException("%s has neither snapshots nor transaction logs".formatted(data));
    }
    Database database = new Database(snapshotFolder, logFolder);
    long epoch =
        Math.max(ZxidUtils.getEpochFromZxid(database.zxid()), acceptedEpoch(snapshotFolder));
    return new TreeConversion(database).content(data, ZxidUtils.makeZxid(epoch + 1, 0));
  }

  private static Path folderOfFiles(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || !ZooKeeperDirectory.contains(directory)) {
      throw new IOException(
          "%s is no directory of ZooKeeper: it lacks the folder %s"
              .formatted(directory, ZooKeeperDirectory.FILES));
    }
    Path folder =
        directory.endsWith(ZooKeeperDirectory.FILES)
            ? directory
            : directory.resolve(ZooKeeperDirectory.FILES);
    if (!Files.isReadable(folder)) {
      throw new AccessDeniedException(folder.toString());
    }
    return folder;
  }

  /// Clients may have seen the zxid of an epoch without transactions.
  private static long acceptedEpoch(Path folder) throws IOException {
    Path file = folder.resolve("acceptedEpoch");
    try {
      return Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
    } catch (NumberFormatException _) {
      throw new IOException("%s is damaged: it has no number".formatted(file));
    }
  }
}
