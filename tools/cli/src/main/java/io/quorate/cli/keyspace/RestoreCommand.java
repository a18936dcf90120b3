package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.server.backup.KeyspaceUpload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace restore`.
@Command(
    name = "restore",
    header = "Loads a keyspace from a backup into the running cluster.",
    description = {
      "",
      "Keys keep their revisions, versions and leases; their history is compacted. Users are not"
          + " restored. The keyspace refuses clients until it is complete. If the command is interrupted,"
          + " run it again. Restart the clients of the keyspace afterwards.",
      "",
      "The file must hold the keyspace of the same name, unless --from names another one. Files of"
          + " etcd and of releases before 0.6 do not record their keyspace, so they cannot be checked.",
      "",
      "For a keyspace that has lost its majority, first save it from a surviving replica."
          + " 'quorate snapshot save --data-dir' reads a member that is stopped."
    },
    footer = {
      "",
      "Examples:",
      "  quorate snapshot save orders.db --keyspace orders --endpoints 10.0.0.3:2379",
      "  quorate keyspace restore orders orders.db --replace",
      "  quorate keyspace restore orders-copy cluster.db --from orders"
    })
final class RestoreCommand extends ClusterCommand {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "A keyspace other than 'default' and 'zookeeper'.")
  private String keyspace = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The backup of a cluster, of a keyspace, or of etcd.")
  private Path file = Path.of("");

  @Option(
      names = "--from",
      paramLabel = "NAME",
      description = "The keyspace in the file whose data NAME gets (default: the same name).")
  private String source = "";

  @Option(
      names = "--replace",
      description = "Delete the present data of the keyspace on all members. Its settings stay.")
  private boolean replaces;

  @Option(
      names = "--bump-revision",
      paramLabel = "COUNT",
      description =
          "By how much the revision of the file is increased (default: ${DEFAULT-VALUE}). It also rises above all revisions that NAME has had.")
  private long addedRevisions = 1_000_000_000;

  @Option(
      names = "--reuse-revisions",
      description = "Ignore the revisions that NAME has had: only if no client remembers them.")
  private boolean reusesRevisions;

  /// What was restored, for output.
  record Report(
      String restored,
      int keys,
      int leases,
      long savedRevision,
      long revision,
      RestoreSource source) {
    void print(PrintWriter out) {
      source.print(out);
      out.printf(
          "Restored keyspace %s as of revision %d. Keys: %,d, leases: %,d, revision: %d%n",
          restored, savedRevision, keys, leases, revision);
    }
  }

  @Override
  public Integer call() throws IOException {
    requireAtLeast(0, "--bump-revision", addedRevisions);
    try (EtcdClient client = connectForLong()) {
      KeyspaceUpload upload = new KeyspaceUpload(client.keyspaceAdmin(), keyspace);
      if (reusesRevisions) {
        upload.reuseRevisions();
      }
      try {
        report(upload.run(file, source.isEmpty() ? keyspace : source, replaces, addedRevisions));
        if (upload.mayRepeatRevisions() && !reusesRevisions) {
          err()
              .println(
                  "warning: before cluster version 0.6, the cluster does not know the revisions that this name has had; if clients have seen a higher one, restore again with a larger --bump-revision");
        }
        return DONE;
      } catch (EtcdException e) {
        return failed(
            e.getMessage()
                + (upload.hasBegun()
                    ? "; the keyspace may be closed to clients until you run this command again"
                    : ""));
      }
    }
  }

  private void report(KeyspaceUpload.Result result) {
    show(
        new Report(
            keyspace,
            result.keys(),
            result.leases(),
            result.savedRevision(),
            result.revision(),
            RestoreSource.of(
                file, result.origin(), result.savedRevision(), result.keys(), keyspace)),
        Report::print);
    if (result.origin().isEmpty()) {
      err()
          .printf(
              "warning: the file does not record its keyspace, so it was not checked to be '%s'%n",
              source.isEmpty() ? keyspace : source);
    }
    if (result.mayBeBehind()) {
      err()
          .println(
              "warning: a member without a leader wrote the backup; later writes may have been acknowledged");
    }
  }
}
