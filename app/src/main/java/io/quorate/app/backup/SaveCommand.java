package io.quorate.app.backup;

import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Keyspace;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate snapshot save`.
@Command(
    name = "save",
    header = "Saves a backup of one keyspace.",
    description = {
      "",
      "The backup has the state of the server that answers. It replaces an earlier file only when"
          + " it is complete, and only its owner may read it. 'quorate backup' saves all keyspaces.",
      "",
      "The transfer has no time limit, unless --command-timeout is given."
    })
final class SaveCommand extends BackupWriting {
  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace to save (default: that of the address, usually default).")
  private @Nullable String keyspace;

  @Override
  void fetch(EtcdClient client, OutputStream out) throws IOException {
    (keyspace == null ? client : client.inKeyspace(keyspace)).backup(out);
    String saved = keyspace == null ? "the keyspace of this address" : "keyspace " + keyspace;
    try {
      List<String> all = client.keyspaces().stream().map(Keyspace::name).toList();
      if (all.size() > 1) {
        err()
            .printf(
                "Only %s is in this backup. The cluster has: %s. 'quorate backup' saves all.%n",
                saved, String.join(", ", all));
      }
    } catch (EtcdException e) {
      if (!e.failure().code().equals("UNIMPLEMENTED")) { // etcd has no others
        err()
            .printf(
                "Only %s is in this backup. The others cannot be listed: %s%n",
                saved, e.getMessage());
      }
    }
  }
}
