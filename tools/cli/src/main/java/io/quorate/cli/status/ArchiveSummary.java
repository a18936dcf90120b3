package io.quorate.cli.status;

import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ListArchivesRequest;
import io.quorate.bytes.ControlCharacters;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An archive in `quorate status`, as its archiver has last reported it.
///
/// @param restorableSince the time since which the whole cluster has no gap; null if no recent
///   point is whole
/// @param problem null if the archiver has reported none
record ArchiveSummary(
    String location, long ageMs, @Nullable String restorableSince, @Nullable String problem) {
  /// Empty for a user other than root, and for a server that knows no archives.
  static List<ArchiveSummary> ask(EtcdClient client) {
    try {
      return client
          .call(ArchivesGrpc.getListMethod(), ListArchivesRequest.getDefaultInstance())
          .getArchivesList()
          .stream()
          .map(ArchiveSummary::of)
          .toList();
    } catch (EtcdException _) {
      return List.of(); // the findings tell of any trouble
    }
  }

  private static ArchiveSummary of(ArchiveStatus status) {
    String problem = status.getCoverage().getProblem();
    return new ArchiveSummary(
        status.getLocation(),
        status.getAgeMillis(),
        status.getCoverage().getSpansList().stream()
            .filter(span -> span.getKeyspace().equals("*") && span.getToMillis() == 0)
            .map(span -> Instant.ofEpochMilli(span.getFromMillis()).toString())
            .findFirst()
            .orElse(null),
        problem.isEmpty() ? null : problem);
  }

  /// One line for each archive, from the member that knows its newest point.
  static List<String> lines(List<MemberReport> reports) {
    SortedMap<String, ArchiveSummary> newest = new TreeMap<>();
    reports.stream()
        .flatMap(report -> report.archives().stream())
        .forEach(each ->
            newest.merge(
                each.location, each, (one, other) -> one.ageMs <= other.ageMs ? one : other));
    return newest.values().stream()
        .map(each ->
            ControlCharacters.escape("archive %s: %s".formatted(each.location, each.state())))
        .toList();
  }

  private String state() {
    if (problem != null) {
      return problem;
    }
    return restorableSince == null
        ? "no recent point has all keyspaces"
        : "no gap since %s, last point %s ago".formatted(restorableSince, StatusText.time(ageMs));
  }
}
