package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.testkit.CheckFailedException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
    return ask(this::save, this::print);
  }

  private void print(BackupReport report, PrintWriter out) {
    if (program().isOfEtcd()) {
      out.println("Snapshot saved at " + report.file());
      report.printIfBehind(err());
    } else {
      report.print(out);
    }
  }

  /// The size of a backup is unknown, so only a timeout that the user has chosen limits it.
  private void fetchInTime(EtcdClient client, OutputStream out) throws IOException {
    if (!hasTimeout()) {
      fetch(client, out);
      return;
    }
    CompletableFuture<Boolean> inTime =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, timeout().toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        inTime.thenAccept(isInTime -> {
          if (!isInTime) {
            client.close(); // ends the call
          }
        });
    try {
      fetch(client, out);
    } catch (EtcdException e) {
      if (inTime.isDone()) {
        throw new CheckFailedException("the backup did not finish within --command-timeout");
      }
      throw e;
    } finally {
      inTime.complete(true);
    }
  }

  /// Writes a backup to a reader, who has to check it.
  private int send(OutputStream out) {
    return ask(
        client -> {
          try {
            fetchInTime(client, out);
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
      fetchInTime(client, out);
      channel.force(true);
    }
  }
}
