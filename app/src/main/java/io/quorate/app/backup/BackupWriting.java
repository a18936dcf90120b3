package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import picocli.CommandLine.Parameters;

/// The base of the commands that save a backup to a file, a pipe or a device.
abstract class BackupWriting extends ClusterCommand {
  /// A backup contains all values, and the hashes of passwords.
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  @Parameters(
      paramLabel = "FILE",
      description = "The file to write, or a pipe or device; '-' for standard output.")
  private Path file = Path.of("");

  /// Asks the cluster for the backup.
  abstract void fetch(EtcdClient client, OutputStream out) throws IOException;

  @Override
  public final Integer call() throws IOException {
    if (file.toString().equals("-")) {
      return send(bytes());
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
        return send(out);
      }
    }
    return ask(this::save, BackupReport::print);
  }

  /// Writes a backup to a reader, who has to check it.
  private int send(OutputStream out) {
    return ask(
        client -> {
          try {
            fetch(client, out);
            return true;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        _ -> 0);
  }

  private BackupReport save(EtcdClient client) {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file; // keeps a link to a file
      Path part = target.resolveSibling(target.getFileName() + ".part");
      try {
        write(part, client);
        try (EtcdBackup backup = EtcdBackup.open(part)) {
          Files.move(
              part, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
          return BackupReport.of(file, backup);
        }
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(Path part, EtcdClient client) throws IOException {
    Files.deleteIfExists(part);
    boolean isUnix = part.getFileSystem().supportedFileAttributeViews().contains("posix");
    try (FileChannel channel =
            FileChannel.open(
                part,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                isUnix ? new FileAttribute<?>[] {OWNER_ONLY} : new FileAttribute<?>[0]);
        OutputStream out = Channels.newOutputStream(channel)) {
      fetch(client, out);
      channel.force(true);
    }
  }
}
