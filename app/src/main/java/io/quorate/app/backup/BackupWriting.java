package io.quorate.app.backup;

import io.quorate.cli.ClusterCommand;
import io.quorate.cli.CommandFailedException;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
  public Integer call() throws IOException {
    BackupTarget target = target();
    if (!target.isStream()) {
      return ask(client -> save(client, target), this::print);
    }
    return target.withStream(this::bytes, this::send);
  }

  final BackupTarget target() {
    return new BackupTarget(file);
  }

  final void print(BackupReport report, PrintWriter out) {
    if (program().isOfEtcd()) {
      out.println("Snapshot saved at " + report.file());
      report.printWarnings(err());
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
        throw new CommandFailedException("the backup did not finish within --command-timeout");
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

  private BackupReport save(EtcdClient client, BackupTarget target) {
    try {
      return target.replace((_, out) -> fetchInTime(client, out));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
