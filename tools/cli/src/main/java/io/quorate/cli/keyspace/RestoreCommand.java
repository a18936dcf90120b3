package io.quorate.cli.keyspace;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.archive.read.Catalog;
import io.quorate.archive.read.Selection;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.Locations;
import io.quorate.archive.store.ObjectStore;
import io.quorate.backup.Origin;
import io.quorate.bytes.SizeText;
import io.quorate.cli.ClusterCommand;
import io.quorate.cli.CommandFailedException;
import io.quorate.cli.Confirmation;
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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate keyspace restore`, which is also `quorate archive restore`.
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
      "A new keyspace gets the saved settings, and under the same name also the tenant's identity and suspension. A tenant does not get the data of another or a former tenant.",
      "",
      "--dry-run makes all checks, and counts by prefix the keys that would return, change and vanish.",
      "",
      "From an archive, --at, --revision or --last-of chooses the state. The keyspace may have been dropped"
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
      "  quorate keyspace restore orders orders.db --replace --dry-run",
      "  quorate keyspace restore orders orders.db --replace",
      "  quorate keyspace restore orders-copy cluster.db --from orders",
      "  quorate keyspace restore zookeeper cluster.db --path /kafka --replace",
      "  quorate keyspace restore look s3://bucket/prod --from orders \\",
      "    --at \"15m ago\" --key-file archive.key"
    })
public final class RestoreCommand extends ClusterCommand {
  private static final String UNCHECKED =
      "a server before release 0.7 restores no settings, and cannot check that the data are not those of another tenant";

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

  @Option(
      names = "--allow-other-tenant",
      description = "Let the tenant NAME get the data of another or a former tenant.")
  private boolean allowsOtherTenant;

  @Option(
      names = "--depth",
      paramLabel = "COUNT",
      description =
          "With --dry-run: the levels of a prefix, each of which ends with a slash (default: ${DEFAULT-VALUE}).")
  private int depth = 2;

  @Mixin private Confirmation confirmation = new Confirmation();
  @Mixin private PathRestore subtree = new PathRestore();
  @Mixin private PointFlags point = new PointFlags();
  @Mixin private ArchiveFlags archive = new ArchiveFlags();
  @Mixin private TimelineFlag timeline = new TimelineFlag();

  private final Set<String> warned = new HashSet<>();

  public RestoreCommand() {}

  /// What was restored, for output.
  ///
  /// @param target null if a server before release 0.7 has answered
  /// @param chosen null unless the source is an archive
  record Report(
      String restored,
      int keys,
      int leases,
      long savedRevision,
      long revision,
      RestoreSource source,
      @Nullable RestoredKeyspace target,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ChosenPoint chosen) {
    void print(PrintWriter out) {
      source.print(out);
      out.printf(
          "Restored keyspace %s as of revision %d. Keys: %,d, leases: %,d, revision: %d%n",
          restored, savedRevision, keys, leases, revision);
      if (target != null) {
        target.printSettings(out);
        target.printNextSteps(out);
      }
    }
  }

  @Override
  public Integer call() throws IOException {
    requireAtLeast(0, "--bump-revision", addedRevisions);
    requireAtLeast(1, "--depth", depth);
    subtree.check(replaces || confirmation.isDryRun());
    if (Locations.isArchive(location)) {
      return restoreFromArchive();
    }
    if (point.isGiven() || archive.hasKey()) {
      throw usageError(
          "--at, --revision, --last-of and --key-file need an archive, and %s is neither a directory nor s3://BUCKET/PREFIX"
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
      Catalog catalog = timeline.catalog(store, cipher);
      Selection selection = point.keyspace(catalog, sourceName());
      ChosenPoint chosen;
      try (ByteProgress progress = new ByteProgress(progress(), "read from the archive")) {
        chosen =
            ChosenPoint.of(point.extraction(catalog, selection, progress).writeKeys(file), false);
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
        if (confirmation.isDryRun()) {
          showPreview(subtree.preview(client, keyspace, from, depth, progress()), true);
        } else {
          show(
              subtree.run(client, keyspace, from, confirmation, progress()),
              PathRestore.Report::print);
        }
        return DONE;
      }
      KeyspaceUpload upload = new KeyspaceUpload(client.keyspaceAdmin(), keyspace);
      upload.reportDoubt(this::warnOfDoubt);
      if (reusesRevisions) {
        upload.reuseRevisions();
      }
      if (allowsOtherTenant) {
        upload.allowOtherTenant();
      }
      try {
        if (confirmation.isDryRun()) {
          preview(client, upload, file, chosen);
        } else {
          upload.reviewWith(request -> confirm(client, request));
          report(send(upload, file), upload, chosen);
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

  private void preview(
      EtcdClient client, KeyspaceUpload upload, Path file, @Nullable ChosenPoint chosen)
      throws IOException {
    KeyspaceUpload.Preview preview;
    try {
      preview = upload.preview(client, file, sourceName(), addedRevisions, depth);
    } catch (EtcdException e) {
      throw isOfEarlierRelease(e)
          ? new CommandFailedException(
              "--dry-run needs a server of release 0.7. Nothing was changed")
          : e;
    }
    showPreview(
        new RestorePreview(
            true,
            keyspace,
            null,
            preview.differences().map(RestorePreview.Keys::of).orElse(null),
            sourceOf(preview.origin(), preview.savedRevision(), preview.keys()),
            new RestoredKeyspace(preview.plan()),
            chosen),
        preview.plan().getReplaces());
    preview.plan().getWarningsList().forEach(this::warnOnce);
    warnOfFile(preview.origin(), preview.mayBeBehind());
  }

  private void showPreview(RestorePreview preview, boolean needsReplace) {
    show(preview, RestorePreview::print);
    if (needsReplace && !replaces) {
      warnOnce("keyspace %s exists, so the restore needs --replace".formatted(keyspace));
    }
  }

  /// Nobody is asked about a restore that the cluster would refuse, or before its warnings.
  private void confirm(EtcdClient client, BeginRestoreRequest request) {
    if (!replaces) {
      return;
    }
    try {
      client.keyspaceAdmin().checkRestore(request).getWarningsList().forEach(this::warnOnce);
    } catch (EtcdException e) {
      if (!isOfEarlierRelease(e)) {
        throw e;
      }
      warnOnce(UNCHECKED);
    }
    var _ = confirmation.confirm(() -> effects(client));
  }

  /// Does not ask the keyspace, which may have lost its majority.
  private List<String> effects(EtcdClient client) {
    return client.keyspaceAdmin().listInfos().stream()
        .filter(info -> info.getName().equals(keyspace))
        .map(info ->
            "This deletes the present keys, history and leases of keyspace %s%s on all members, and ends its watches. --dry-run counts the keys that differ."
                .formatted(
                    keyspace,
                    info.getBytesInUse() < 0
                        ? ""
                        : " (%s)".formatted(SizeText.of(info.getBytesInUse()))))
        .toList();
  }

  private static boolean isOfEarlierRelease(EtcdException e) {
    return e.failure().code().equals("UNIMPLEMENTED");
  }

  private void warnOnce(String warning) {
    if (warned.add(warning)) {
      err().println("warning: " + warning);
      err().flush();
    }
  }

  /// A warning would come too late for the data that `--replace` deletes.
  private void warnOfDoubt(String doubt) {
    if (!replaces || allowsDoubtful) {
      warnOnce(doubt);
    } else if (confirmation.isDryRun()) {
      warnOnce(doubt + ". The restore needs --allow-doubtful");
    } else {
      throw new CommandFailedException(
          doubt
              + ". Nothing was changed: look at it with --dry-run, or under another name with --from, or add --allow-doubtful");
    }
  }

  private KeyspaceUpload.Result send(KeyspaceUpload upload, Path file) throws IOException {
    try (ByteProgress progress = new ByteProgress(progress(), "sent to the cluster")) {
      upload.reportProgress(progress);
      return upload.run(file, sourceName(), replaces, addedRevisions);
    }
  }

  private void report(
      KeyspaceUpload.Result result, KeyspaceUpload upload, @Nullable ChosenPoint chosen) {
    show(
        new Report(
            keyspace,
            result.keys(),
            result.leases(),
            result.savedRevision(),
            result.revision(),
            sourceOf(result.origin(), result.savedRevision(), result.keys()),
            upload.plan().map(RestoredKeyspace::new).orElse(null),
            chosen),
        Report::print);
    upload
        .plan()
        .ifPresentOrElse(
            plan -> plan.getWarningsList().forEach(this::warnOnce), () -> warnOnce(UNCHECKED));
    warnOfFile(result.origin(), result.mayBeBehind());
    if (upload.mayRepeatRevisions() && !reusesRevisions) {
      warnOnce(
          "before cluster version 0.6, the cluster does not know the revisions that this name has had; if clients have seen a higher one, restore again with a larger --bump-revision");
    }
  }

  private RestoreSource sourceOf(Optional<Origin> origin, long revision, long keys) {
    return new RestoreSource(
        location, origin.map(OriginReport::of).orElse(null), revision, keys, keyspace);
  }

  private void warnOfFile(Optional<Origin> origin, boolean mayBeBehind) {
    if (origin.isEmpty()) {
      err()
          .printf(
              "warning: the file does not record its keyspace, so it was not checked to be '%s'%n",
              sourceName());
    }
    if (mayBeBehind) {
      err()
          .println(
              "warning: a member without a leader wrote the backup; later writes may have been acknowledged");
    }
  }
}
