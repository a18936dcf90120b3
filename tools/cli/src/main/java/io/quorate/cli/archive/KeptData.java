package io.quorate.cli.archive;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ListArchivesRequest;
import io.quorate.api.archive.ListArchivesResponse;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.TenantIdentity;
import io.quorate.bytes.ControlCharacters;
import io.quorate.cli.ShellWord;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the archives of a cluster keep of a keyspace that is about to be dropped, as their
/// archivers have reported it.
///
/// @param archives those that have the keyspace
/// @param sentences the same for people, one line each
/// @param doubts those sentences which say why a restore may fail or lack keys
public record KeptData(List<Kept> archives, List<String> sentences, List<String> doubts) {
  /// @param lastRestorable the time of the last point so far. The command takes a later one, if the
  ///   archiver stores it before the drop
  /// @param keptUntil the command works at least until then. Null for an archiver of release 0.6
  /// @param erasedBy when a healthy archiver has deleted the data. Null in the same case
  public record Kept(
      String location,
      String lastRestorable,
      @Nullable String keptUntil,
      @Nullable String erasedBy,
      String command) {}

  /// To be called before the drop, as root.
  ///
  /// @param connection the words with which a command reaches this cluster
  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  public static KeptData of(EtcdClient cluster, String keyspace, List<String> connection) {
    TenantIdentity tenant =
        cluster.keyspaceAdmin().listInfos().stream()
            .filter(each -> each.getName().equals(keyspace))
            .map(KeyspaceInfo::getTenant)
            .findFirst()
            .orElse(TenantIdentity.getDefaultInstance());
    return of(
        cluster.read(
            ArchivesGrpc.getListMethod(),
            ListArchivesRequest.getDefaultInstance(),
            ReadLevel.LINEARIZABLE),
        keyspace,
        tenant,
        connection);
  }

  static KeptData of(
      ListArchivesResponse all, String keyspace, TenantIdentity tenant, List<String> connection) {
    List<Kept> archives = new ArrayList<>();
    List<String> sentences = new ArrayList<>();
    List<String> doubts = new ArrayList<>();
    long now = all.getTimeMillis();
    for (ArchiveStatus archive : all.getArchivesList()) {
      OptionalLong last =
          archive.getCoverage().getSpansList().stream()
              .filter(span -> span.getKeyspace().equals(keyspace))
              .mapToLong(span ->
                  span.getToMillis() == 0 ? now - archive.getAgeMillis() : span.getToMillis())
              .max();
      if (last.isPresent()) {
        boolean precedesTenant = last.getAsLong() <= tenant.getSinceMillis();
        // An identity without a time may be newer than the last point.
        String choice =
            precedesTenant || tenant.getSinceMillis() == 0
                ? "--at latest"
                : "--last-of %016x".formatted(tenant.getId());
        archives.add(
            kept(archive, command(archive, keyspace, choice, connection), last.getAsLong(), now));
        Optional<String> doubt = doubt(archive);
        doubt.ifPresent(doubts::add);
        sentences.addAll(describe(archives.getLast(), keyspace, precedesTenant, doubt));
      }
    }
    if (archives.isEmpty()) {
      sentences.add(
          "No archive has reported keyspace %s, so only a backup can bring its data back."
              .formatted(keyspace));
    }
    return new KeptData(List.copyOf(archives), escape(sentences), escape(doubts));
  }

  private static List<String> escape(List<String> lines) {
    return lines.stream().map(ControlCharacters::escape).toList();
  }

  private static Optional<String> doubt(ArchiveStatus archive) {
    ArchiveCoverage coverage = archive.getCoverage();
    if (!coverage.getProblem().isEmpty()) {
      return Optional.of(
          "The archiver of %s reports a problem: %s."
              .formatted(archive.getLocation(), coverage.getProblem()));
    }
    return coverage.hasTerms()
        ? Optional.empty()
        : Optional.of(
            "Above revision 2^31, the copy in %s may lack keys, because release 0.6 has made it. At such a revision, upgrade the archiver first."
                .formatted(archive.getLocation()));
  }

  private static Kept kept(ArchiveStatus archive, String command, long last, long now) {
    boolean hasTerms = archive.getCoverage().hasTerms();
    ArchiveCoverage.Terms terms = archive.getCoverage().getTerms();
    return new Kept(
        archive.getLocation(),
        time(last),
        hasTerms ? time(last + terms.getRetentionMillis()) : null,
        hasTerms ? time(now + terms.getErasureMillis()) : null,
        command);
  }

  private static String command(
      ArchiveStatus archive, String keyspace, String choice, List<String> connection) {
    return Stream.concat(
            Stream.of(
                "quorate keyspace restore", keyspace, ShellWord.of(archive.getLocation()), choice),
            Stream.concat(
                    archive.getCoverage().getTerms().getReadOptionsList().stream(),
                    connection.stream())
                .map(ShellWord::of))
        .collect(Collectors.joining(" "));
  }

  private static List<String> describe(
      Kept kept, String keyspace, boolean precedesTenant, Optional<String> doubt) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Archive %s has keyspace %s as of %s; later writes may be lost."
            .formatted(kept.location, keyspace, kept.lastRestorable));
    if (precedesTenant) {
      lines.add("That is before this tenant was added, so the data may be those of a former one.");
    }
    doubt.ifPresent(lines::add);
    lines.add(
        kept.keptUntil == null
            ? "It keeps the data for its retention. An archiver of release 0.6 reports neither that nor the --key-file for the restore."
            : "It keeps the data at least until %s. A healthy archiver has erased them by %s, except in earlier timelines."
                .formatted(kept.keptUntil, kept.erasedBy));
    lines.add("To undo: " + kept.command);
    return lines;
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
