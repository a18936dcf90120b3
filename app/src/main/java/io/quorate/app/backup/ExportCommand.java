package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.backup.ZooKeeperDirectory;
import io.quorate.backup.ZooKeeperDirectory.Exported;
import io.quorate.cli.OutputFlags;
import io.quorate.cli.Subcommand;
import io.quorate.cli.keyspace.RestoreSource;
import io.quorate.server.cluster.KeyspaceEntry;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate export`.
@Command(
    name = "export",
    header = "Creates a data directory of ZooKeeper from a backup.",
    description = {
      "",
      "Znodes keep their data, ACLs, versions, zxids and sequence numbers. Give each server of the"
          + " ensemble a copy of the directory, and an empty dataLogDir."
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 the backup or the directory cannot be used; 64 invalid command line.",
      "",
      "Examples:",
      "  quorate export cluster.db --to-zookeeper /var/lib/zookeeper"
    })
public final class ExportCommand extends Subcommand {
  @Parameters(
      paramLabel = "FILE",
      description = "The backup of a cluster, or of its keyspace 'zookeeper'.")
  private Path file = Path.of("");

  @Option(
      names = "--to-zookeeper",
      required = true,
      paramLabel = "DIR",
      description = "The dataDir of ZooKeeper. It may exist, but without a folder version-2.")
  private Path folder = Path.of("");

  @Mixin private OutputFlags output = new OutputFlags();

  /// What was exported, for output.
  record Report(String dataDir, long lastZxid, int znodes, int sessions, RestoreSource source) {
    void print(PrintWriter out) {
      source.print(out);
      out.printf(
          "Exported to %s. Znodes: %,d, sessions: %,d, last zxid: 0x%x%n",
          dataDir, znodes, sessions, lastZxid);
    }
  }

  @Override
  public Integer call() throws IOException {
    var _ = output.form(); // a mistake there must be found before the directory is created
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      EtcdBackup tree = treeIn(backup);
      tree.doubt().ifPresent(doubt -> err().println("warning: " + doubt));
      Exported exported = ZooKeeperDirectory.write(tree, folder);
      RestoreSource source =
          RestoreSource.of(
              file, tree.origin(), tree.revision(), tree.keys(), KeyspaceEntry.OF_TREES);
      output.print(
          new Report(
              folder.toString(),
              exported.lastZxid(),
              exported.znodes(),
              exported.sessions(),
              source),
          out(),
          Report::print);
      exported.warnings().forEach(warning -> err().println("warning: " + warning));
      if (backup.mayBeBehind()) {
        err()
            .println(
                "warning: a member without a leader wrote the backup; the cluster may have later changes");
      }
    }
    return 0;
  }

  private static EtcdBackup treeIn(EtcdBackup backup) throws IOException {
    return backup.furtherKeyspaces().entrySet().stream()
        .filter(each -> each.getKey().name().equals(KeyspaceEntry.OF_TREES))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(backup);
  }
}
