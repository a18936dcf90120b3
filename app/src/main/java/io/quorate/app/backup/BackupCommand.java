package io.quorate.app.backup;

import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Keyspace;
import io.quorate.server.service.backup.ClusterSelection;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate backup`.
@Command(
    name = "backup",
    header = "Saves a backup of the whole cluster.",
    description = {
      "",
      "The file has all keyspaces with their leases and settings, znodes, and the users."
          + " It has every write that was acknowledged before the command began, and no half of a"
          + " transaction. It replaces an earlier file only when it is complete, and only its owner may"
          + " read it. 'quorate restore' creates a new cluster from it.",
      "",
      "The cluster needs its majority. Without one, 'quorate snapshot save' saves what one member has.",
      "",
      "The transfer has no time limit, unless --command-timeout is given."
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 no server answers, or the file cannot be written; 64 invalid command"
          + " line.",
      "",
      "Examples:",
      "  quorate backup cluster.db --endpoints 10.0.0.1:2379",
      "  quorate backup - | gzip > cluster.db.gz"
    })
public final class BackupCommand extends BackupWriting {
  @Option(
      names = "--exclude",
      paramLabel = "KEYSPACE",
      split = ",",
      description =
          "Leave out these keyspaces, for example one that has lost its majority. The file then lacks their parts of transactions.")
  private List<String> excluded = new ArrayList<>();

  @Override
  void fetch(EtcdClient client, OutputStream out) throws IOException {
    try {
      // etcd and earlier releases would send one keyspace, or none.
      requireExcludable(client.keyspaces());
      client.inKeyspace(new ClusterSelection(excluded).text()).backup(out);
    } catch (EtcdException e) {
      if (e.failure().code().equals("UNIMPLEMENTED") || e.failure().code().equals("NOT_FOUND")) {
        throw new IOException(
            "this server cannot %s: use 'quorate snapshot save'"
                .formatted(excluded.isEmpty() ? "save a whole cluster" : "exclude keyspaces"),
            e);
      }
      throw e;
    }
    if (!excluded.isEmpty()) {
      err().println("These keyspaces are not in the backup: " + String.join(", ", excluded));
    }
  }

  private void requireExcludable(List<Keyspace> keyspaces) throws IOException {
    for (String name : excluded) {
      if (name.equals("default")) {
        throw usageError("--exclude: every backup of a cluster has the keyspace 'default'");
      }
      if (keyspaces.stream().map(Keyspace::name).noneMatch(name::equals)) {
        throw new IOException(
            "--exclude: keyspace '%s' does not exist; see 'quorate keyspace list'".formatted(name));
      }
    }
  }
}
