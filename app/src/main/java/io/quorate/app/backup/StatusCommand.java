package io.quorate.app.backup;

import io.quorate.backup.DatabaseStatus;
import io.quorate.backup.EtcdBackup;
import io.quorate.cli.OutputFlags;
import io.quorate.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate snapshot status`.
@Command(name = "status", header = "Checks a backup and shows what it has.")
final class StatusCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The backup.")
  private Path file = Path.of("");

  @Option(
      names = "--skip-hash-check",
      description = "For a file without a SHA-256, such as a copy of etcd's member/snap/db.")
  private boolean unverified;

  @Mixin private OutputFlags output = new OutputFlags();

  @Override
  public Integer call() throws IOException {
    if (program().isOfEtcd() && !unverified) {
      EtcdStatusOutput.print(DatabaseStatus.of(file), program(), output.form(), out());
      return 0;
    }
    try (EtcdBackup backup = unverified ? EtcdBackup.openUnverified(file) : EtcdBackup.open(file)) {
      output.print(BackupReport.of(file, backup), out(), BackupReport::print);
    }
    return 0;
  }
}
