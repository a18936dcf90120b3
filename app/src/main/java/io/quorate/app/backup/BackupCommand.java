package io.quorate.app.backup;

import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.io.IOException;
import java.io.OutputStream;
import picocli.CommandLine.Command;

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
  @Override
  void fetch(EtcdClient client, OutputStream out) throws IOException {
    try {
      // etcd and earlier releases would send one keyspace, or none.
      var _ = client.keyspaces();
      client.backupCluster(out);
    } catch (EtcdException e) {
      if (e.failure().code().equals("UNIMPLEMENTED") || e.failure().code().equals("NOT_FOUND")) {
        throw new IOException(
            "this server cannot save a whole cluster: use 'quorate snapshot save'", e);
      }
      throw e;
    }
  }
}
