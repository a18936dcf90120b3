package io.quorate.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.backup.bbolt.InvalidBoltFileException;
import io.quorate.backup.bbolt.LiveCopy;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The data directory of a stopped etcd server, from 3.4 on. Nothing in it is changed.
///
/// The server writes its database some time after it has acknowledged a change, so the [write-ahead
/// log][EtcdLog] has the last ones. Both together are its state.
public final class EtcdDirectory implements AutoCloseable {
  private static final Path DATABASE = Path.of("member", "snap", "db");
  private static final Path LOG = Path.of("member", "wal");

  /// Such as `0000000000000001-000000000000a3f2.wal` and `000000000000a3f2.snap.db`.
  private static final Pattern NAME =
      Pattern.compile("([0-9a-f]{16})(?:-([0-9a-f]{16})\\.wal|\\.snap\\.db)");

  private final EtcdBackup database;
  private final EtcdLog log;

  private EtcdDirectory(EtcdBackup database, EtcdLog log) {
    this.database = database;
    this.log = log;
  }

  /// Whether an etcd server has used this directory.
  public static boolean contains(Path folder) {
    return Files.exists(folder.resolve(DATABASE)) || Files.exists(folder.resolve(LOG));
  }

  /// @throws IOException if the server is running, or something is missing or damaged
  public static EtcdDirectory open(Path folder) throws IOException {
    if (isLocked(logFiles(folder))) {
      throw new IOException(
          "an etcd server uses %s: stop it first, or use 'etcdctl snapshot save'"
              .formatted(folder.resolve(LOG)));
    }
    return withLog(folder, openDatabase(folder.resolve(DATABASE)));
  }

  /// Reads the directory of a server that may be running. The result serves only for a dry run: it
  /// can mix several moments.
  ///
  /// @param copy a new file, for the database
  public static EtcdDirectory openLive(Path folder, Path copy) throws IOException {
    Path database = folder.resolve(DATABASE);
    if (!isLocked(logFiles(folder))) {
      return open(folder);
    }
    try (FileChannel source = FileChannel.open(database, StandardOpenOption.READ);
        FileChannel target =
            FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      LiveCopy.copy(source, target);
    } catch (InvalidBoltFileException e) {
      throw new InvalidBackupException(database, e.reason());
    }
    return withLog(folder, EtcdBackup.openUnverified(copy));
  }

  private static List<Path> logFiles(Path folder) throws IOException {
    Path logFolder = folder.resolve(LOG);
    if (!Files.isDirectory(logFolder)) {
      throw new IOException(
          ("%s is missing, and the last changes are there. If the server had --wal-dir, make this a"
                  + " link to that directory")
              .formatted(logFolder));
    }
    return files(logFolder, ".wal");
  }

  private static EtcdDirectory withLog(Path folder, EtcdBackup database) throws IOException {
    try {
      List<Path> files = logFiles(folder);
      long applied = database.logIndex();
      return new EtcdDirectory(database, EtcdLog.read(from(files, applied + 1), applied));
    } catch (Throwable e) {
      database.close();
      throw e;
    }
  }

  /// A database that came from the leader replaces the present one. The server does that when it
  /// starts again, if a crash has prevented it.
  private static EtcdBackup openDatabase(Path path) throws IOException {
    EtcdBackup newest = EtcdBackup.openUnverified(path);
    for (Path received : files(path.resolveSibling(""), ".snap.db")) {
      if (number(received, 1) > newest.logIndex()) {
        newest.close();
        newest = EtcdBackup.openUnverified(received);
      }
    }
    return newest;
  }

  private static List<Path> files(Path folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .filter(file -> NAME.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  /// A running server has locked the files to which it writes.
  private static boolean isLocked(List<Path> log) throws IOException {
    for (Path file : log) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
          FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
        if (lock == null) {
          return true;
        }
      }
    }
    return false;
  }

  /// The files that have this entry and later ones. The second number in their names is the index
  /// of their first entry.
  private static List<Path> from(List<Path> files, long index) {
    int first = 0;
    for (int i = 0; i < files.size(); i++) {
      if (number(files.get(i), 2) <= index) {
        first = i;
      }
    }
    return files.subList(first, files.size());
  }

  private static long number(Path file, int group) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    return name.matches() ? Long.parseUnsignedLong(name.group(group), 16) : 0;
  }

  public EtcdBackup database() {
    return database;
  }

  /// The members, each as etcd's JSON. The restore of etcd 3.4 writes them only to the log. If the
  /// server has run, former members may be among them.
  public List<String> members() throws IOException {
    List<String> stored = database.members();
    return log.hasRun() && stored.size() >= log.founders().size() ? stored : log.founders();
  }

  /// Changes whenever a server or a restore writes to the directory. Reads no content.
  public static String stamp(Path folder) throws IOException {
    List<Path> all = new ArrayList<>(List.of(folder.resolve(DATABASE)));
    if (Files.isDirectory(folder.resolve(LOG))) {
      all.addAll(files(folder.resolve(LOG), ".wal"));
    }
    CRC32C checksum = new CRC32C();
    for (Path file : all) {
      if (Files.exists(file)) {
        // Archives keep whole seconds.
        long seconds = Files.getLastModifiedTime(file).toInstant().getEpochSecond();
        checksum.update(
            (file.getFileName() + " " + Files.size(file) + " " + seconds).getBytes(UTF_8));
      }
    }
    return "%08x".formatted(checksum.getValue());
  }

  public EtcdLog log() {
    return log;
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
