package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.testkit.CheckFailedException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Parameters;

/// The base of the commands that save a backup to a file, a pipe or a device.
abstract class BackupWriting extends ClusterCommand {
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

  /// Replaces the file only with a backup that opens. Only the owner may read it, because it has
  /// all values and the hashes of passwords.
  private BackupReport save(EtcdClient client) {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file; // keeps a link to a file
      Path temporary = DurableFiles.temporaryOf(target);
      AtomicReference<BackupReport> report = new AtomicReference<>();
      DurableFiles.replace(
          target,
          temporary,
          out -> {
            fetchInTime(client, out);
            try (EtcdBackup backup = EtcdBackup.open(temporary)) {
              report.set(BackupReport.of(file, backup));
            }
          },
          DurableFiles.permissions(target, "rw-------"));
      return Objects.requireNonNull(report.get());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
