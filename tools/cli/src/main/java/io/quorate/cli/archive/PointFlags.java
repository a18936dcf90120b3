package io.quorate.cli.archive;

import io.quorate.archive.read.Catalog;
import io.quorate.archive.read.Extraction;
import io.quorate.archive.read.Selection;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `--at` and `--revision`, which choose what to take from an archive.
@SuppressWarnings("exports") // the types are exported to the other commands
public final class PointFlags {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Take the last point at or before this time: 2026-12-30T10:04:00Z, \"2026-12-30 10:04\" or"
              + " 10:04 in local time, \"15m ago\", or latest.")
  private @Nullable String at;

  @Option(
      names = "--revision",
      paramLabel = "NUMBER",
      description = "Take the keyspace at this revision, which may be between two points.")
  private @Nullable Long revision;

  @Option(
      names = "--allow-partial",
      description =
          "If the point lacks a keyspace, or its objects are damaged, take the keyspace from its last good point. Transactions over keyspaces may then be split.")
  private boolean allowsPartial;

  /// "15m ago" refers to the start of the command.
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);

  public PointFlags() {}

  public boolean isGiven() {
    return at != null || revision != null;
  }

  public boolean hasRevision() {
    return revision != null;
  }

  /// The time of `--at`, or [Catalog#LATEST].
  ///
  /// @throws ParameterException if either option is invalid
  public Instant time() {
    if (at != null && revision != null) {
      throw new ParameterException(
          command.commandLine(), "--at cannot be combined with --revision");
    }
    try {
      return at == null ? Catalog.LATEST : new TimeText(now, ZoneId.systemDefault()).parse(at);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          command.commandLine(), "--at '%s' %s".formatted(at, e.getMessage()));
    }
  }

  public Selection keyspace(Catalog catalog, String name) throws IOException {
    if (revision != null) {
      return catalog.keyspaceAtRevision(name, revision);
    }
    return allowsPartial
        ? catalog.partialKeyspaceAt(name, time())
        : catalog.keyspaceAt(name, time());
  }

  public Selection cluster(Catalog catalog) throws IOException {
    return allowsPartial ? catalog.partialClusterAt(time()) : catalog.clusterAt(time());
  }

  public Extraction extraction(Selection selection, LongConsumer progress) {
    return new Extraction(selection, allowsPartial, progress);
  }
}
