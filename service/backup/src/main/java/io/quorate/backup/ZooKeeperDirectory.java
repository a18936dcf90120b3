package io.quorate.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/// The data directory of a ZooKeeper server.
///
/// ZooKeeper's own library reads and writes it. That library is not on the class path of servers:
/// it lies in a folder beside their jars, and is loaded only here.
public final class ZooKeeperDirectory {
  private static final String LIBRARIES = "zookeeper-import";

  /// The folder in ZooKeeper's directories that has the files.
  public static final String FILES = "version-2";

  /// Reads snapshots and transaction logs; found with [ServiceLoader].
  public interface Reader {
    /// @param logs the directory of the transaction logs, if the user has named one
    /// @throws IOException if files are missing or damaged
    Content read(Path data, Optional<Path> logs) throws IOException;
  }

  /// @param tree the znodes and sessions; its revision is the last zxid
  /// @param nextZxid the first one of an epoch that the ensemble has not begun
  /// @param warnings what differs from the tree of ZooKeeper
  public record Content(
      Backup tree, long nextZxid, int znodes, TreeSurvey survey, List<String> warnings) {}

  /// Writes a snapshot; found with [ServiceLoader].
  public interface Writer {
    /// @param tree the backup of a keyspace with znodes
    /// @throws IOException if it has none, or if the directory has data of ZooKeeper
    Exported write(Backup tree, Path data) throws IOException;
  }

  /// @param lastZxid that of the backup
  /// @param warnings the settings that ZooKeeper needs, and what clients will notice
  public record Exported(long lastZxid, int znodes, int sessions, List<String> warnings) {}

  private ZooKeeperDirectory() {}

  /// Whether a directory looks like the `dataDir` or `dataLogDir` of ZooKeeper.
  public static boolean contains(Path folder) {
    return Files.isDirectory(folder.resolve(FILES)) || folder.endsWith(FILES);
  }

  /// See [Reader#read]. The directories stay as they are.
  public static Content read(Path data, Optional<Path> logs) throws IOException {
    try {
      return load(Reader.class).read(data, logs);
    } catch (OutOfMemoryError _) {
      throw tooLarge(data);
    }
  }

  /// See [Writer#write].
  public static Exported write(Backup tree, Path data) throws IOException {
    try {
      return load(Writer.class).write(tree, data);
    } catch (OutOfMemoryError _) {
      throw tooLarge(tree.path());
    }
  }

  private static IOException tooLarge(Path source) {
    return new IOException(
        "the znodes of %s do not fit into a heap of %d MiB: set a larger one with QUORATE_JAVA_OPTS=-Xmx..."
            .formatted(source, Runtime.getRuntime().maxMemory() >> 20));
  }

  private static <T> T load(Class<T> service) throws IOException {
    return OptionalLibraries.load(LIBRARIES, loader -> ServiceLoader.load(service, loader));
  }
}
