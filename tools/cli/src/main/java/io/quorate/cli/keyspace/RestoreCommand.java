package io.quorate.cli.keyspace;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.archive.read.Selection;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.Locations;
import io.quorate.archive.store.ObjectStore;
import io.quorate.cli.ClusterCommand;
import io.quorate.cli.CommandFailedException;
import io.quorate.cli.archive.ArchiveFlags;
import io.quorate.cli.archive.ByteProgress;
import io.quorate.cli.archive.ChosenPoint;
import io.quorate.cli.archive.PointFlags;
import io.quorate.cli.archive.TimelineFlag;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.server.service.backup.KeyspaceUpload;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace restore`.
@Command(
    name = "restore",
    header = "Loads a keyspace from a backup or an archive into the running cluster.",
    description = {
      "",
      "Keys keep their revisions, versions and leases; their history is compacted. Users are not"
          + " restored. The keyspace refuses clients until it is complete. If the command is interrupted,"
          + " run it again. Restart the clients of the keyspace afterwards.",
      "",
      "The file must hold the keyspace of the same name, unless --from names another one. Files of"
          + " etcd and of releases before 0.6 do not record their keyspace, so they cannot be checked.",
      "",
      "From an archive, --at or --revision chooses the state. The keyspace may have been dropped"
          + " since. It is read into a temporary file, and checked, before anything changes. The other"
          + " keyspaces keep their parts of later transactions.",
      "",
      "For a keyspace that has lost its majority, first save it from a surviving replica."
          + " 'quorate snapshot save --data-dir' reads a member that is stopped."
    },
    footer = {
      "",
      "Examples:",
      "  quorate snapshot save orders.db --keyspace orders --endpoints 10.0.0.3:2379",
      "  quorate keyspace restore orders orders.db --replace",
      "  quorate keyspace restore orders-copy cluster.db --from orders",
      "  quorate keyspace restore zookeeper cluster.db --path /kafka --replace",
      "  quorate keyspace restore look s3://bucket/prod --from orders \\",
      "    --at \"15m ago\" --key-file archive.key"
    })
final class RestoreCommand extends ClusterCommand {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Any keyspace, also 'default' or 'zookeeper'.")
  private String keyspace = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The backup of a cluster, of a keyspace, or of etcd; or an archive.")
  private String location = "";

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

  @Option(
      names = "--allow-doubtful",
      description =
          "Let --replace take a copy that may lack keys: one that a release before 0.7 has made above revision 2^31.")
  private boolean allowsDoubtful;

  @Mixin private PathRestore subtree = new PathRestore();
  @Mixin private PointFlags point = new PointFlags();
  @Mixin private ArchiveFlags archive = new ArchiveFlags();
  @Mixin private TimelineFlag timeline = new TimelineFlag();

  /// What was restored, for output.
  ///
  /// @param chosen null unless the source is an archive
  record Report(
      String restored,
      int keys,
      int leases,
      long savedRevision,
      long revision,
      RestoreSource source,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ChosenPoint chosen) {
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
    subtree.check(replaces);
    if (Locations.isArchive(location)) {
      return restoreFromArchive();
    }
    if (point.isGiven() || archive.hasKey()) {
      throw usageError(
          "--at, --revision and --key-file need an archive, and %s is neither a directory nor s3://BUCKET/PREFIX"
              .formatted(location));
    }
    return restore(Path.of(location), null);
  }

  private String sourceName() {
    return source.isEmpty() ? keyspace : source;
  }

  private int restoreFromArchive() throws IOException {
    var _ = point.time();
    var _ = parsedEndpoints();
    if (!point.isGiven()) {
      throw usageError("an archive needs --at TIME, --at latest or --revision NUMBER");
    }
    Cipher cipher = archive.cipher();
    Path file = Files.createTempFile("quorate-restore-", ".db");
    file.toFile().deleteOnExit();
    try (ObjectStore store = archive.store(location)) {
      Selection selection = point.keyspace(timeline.catalog(store, cipher), sourceName());
      ChosenPoint chosen;
      try (ByteProgress progress = new ByteProgress(progress(), "read from the archive")) {
        chosen = ChosenPoint.of(point.extraction(selection, progress).writeKeys(file), false);
      }
      chosen.print(err());
      return restore(file, chosen);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private int restore(Path file, @Nullable ChosenPoint chosen) throws IOException {
    try (EtcdClient client = connectForLong()) {
      if (subtree.isGiven()) {
        var from = new PathRestore.Source(file, sourceName(), chosen, this::warnOfDoubt);
        show(subtree.run(client, keyspace, from, progress()), PathRestore.Report::print);
        return DONE;
      }
      KeyspaceUpload upload = new KeyspaceUpload(client.keyspaceAdmin(), keyspace);
      upload.reportDoubt(this::warnOfDoubt);
      if (reusesRevisions) {
        upload.reuseRevisions();
      }
      try {
        report(send(upload, file), chosen);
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

  /// A warning would come too late for the data that `--replace` deletes.
  private void warnOfDoubt(String doubt) {
    if (replaces && !allowsDoubtful) {
      throw new CommandFailedException(
          doubt
              + ". Nothing was changed: look at it under another name with --from, or add --allow-doubtful");
    }
    err().println("warning: " + doubt);
  }

  private KeyspaceUpload.Result send(KeyspaceUpload upload, Path file) throws IOException {
    try (ByteProgress progress = new ByteProgress(progress(), "sent to the cluster")) {
      upload.reportProgress(progress);
      return upload.run(file, sourceName(), replaces, addedRevisions);
    }
  }

  private void report(KeyspaceUpload.Result result, @Nullable ChosenPoint chosen) {
    show(
        new Report(
            keyspace,
            result.keys(),
            result.leases(),
            result.savedRevision(),
            result.revision(),
            new RestoreSource(
                location,
                result.origin().map(OriginReport::of).orElse(null),
                result.savedRevision(),
                result.keys(),
                keyspace),
            chosen),
        Report::print);
    if (result.origin().isEmpty()) {
      err()
          .printf(
              "warning: the file does not record its keyspace, so it was not checked to be '%s'%n",
              sourceName());
    }
    if (result.mayBeBehind()) {
      err()
          .println(
              "warning: a member without a leader wrote the backup; later writes may have been acknowledged");
    }
  }
}
