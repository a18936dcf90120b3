package io.quorate.cli.keys;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compacted;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate compact`.
@Command(
    name = "compact",
    header = "Discards the history of a keyspace before a revision.",
    description = {
      "",
      "Each key keeps the value that it has at REVISION, and all later ones. Older revisions can no"
          + " longer be read or watched.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 failed, nothing was discarded; 3 unknown outcome; 64 invalid"
          + " command line.",
      "",
      "Examples:",
      "  quorate compact 1200",
      "  quorate compact 1200 --physical --keyspace orders"
    })
public final class CompactCommand extends DataCommand {
  private static final Bytes ANY_KEY = Bytes.utf8("compact");

  @Parameters(
      index = "0",
      paramLabel = "REVISION",
      description = "The oldest revision to keep, at most the latest one.")
  private long revision;

  @Option(names = "--physical", description = "Wait until the memory of the history is free.")
  private boolean physical;

  @Override
  public Integer call() {
    requireAtLeast(1, "REVISION", revision);
    return write(
        this::compact,
        (compacted, out) -> out.println("compacted revision " + compacted.compactRevision()));
  }

  private Outcome<Compacted> compact(EtcdClient client) {
    Outcome<Compacted> outcome =
        physical ? client.compactPhysically(revision) : client.compact(revision);
    if (outcome instanceof Outcome.Failed(var failure) && failure.code().equals("OUT_OF_RANGE")) {
      throw new IllegalArgumentException(whyOutOfRange(client));
    }
    return outcome;
  }

  private String whyOutOfRange(EtcdClient client) {
    long latest = client.get(ANY_KEY, ReadLevel.LINEARIZABLE).revision();
    return revision > latest
        ? "revision %d does not exist yet: the latest is %d".formatted(revision, latest)
        : "revision %d has been compacted already; the latest is %d".formatted(revision, latest);
  }
}
