package io.quorate.server.members.health;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.bytes.ControlCharacters;
import io.quorate.bytes.DurationText;
import io.quorate.kv.KeyDigest;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.Finding;
import io.quorate.server.members.facts.Finding.Kind;
import io.quorate.server.members.facts.GroupView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The findings about archives. Pure.
record ArchiveRules(ClusterView view) {
  private static final String CHECK_ARCHIVER =
      "check 'quorate archive run', or run 'quorate archive forget' if the archive is retired";
  private static final String UPGRADE_ARCHIVER =
      "upgrade the archiver, or run 'quorate archive forget' if the archive is retired";
  private static final String SEE_LOG = "see the log of 'quorate archive run'";

  List<Finding> findings() {
    return view.archives().entries().stream().flatMap(this::findings).toList();
  }

  private Stream<Finding> findings(ArchiveList.Entry archive) {
    String subject = "the archive " + ControlCharacters.escape(archive.location());
    Duration age = archive.ageAt(view.now());
    ArchiveCoverage coverage = archive.decodedCoverage();
    String problem = ControlCharacters.escape(coverage.getProblem());
    if (age.compareTo(archive.ageMax()) > 0) {
      return Stream.of(
          ofCluster(
              "%s has got no restore point for %s%s"
                  .formatted(
                      subject,
                      DurationText.of(age),
                      problem.isEmpty() ? "" : "; the last failure: " + problem),
              CHECK_ARCHIVER));
    }
    if (!problem.isEmpty()) {
      // An archive with a recent point is not retired.
      boolean hasPoints = coverage.getSpansCount() > 0;
      return Stream.of(
          ofCluster(subject + " fails: " + problem, hasPoints ? SEE_LOG : CHECK_ARCHIVER));
    }
    List<GroupView> doubtful = doubtful(coverage);
    if (!doubtful.isEmpty()) {
      return Stream.of(
          ofCluster(
              "%s has its last point from release 0.6, which above revision 2^31 may lack keys of %s%s"
                  .formatted(
                      subject,
                      doubtful.getFirst().name(),
                      doubtful.size() == 1 ? "" : " and %d more".formatted(doubtful.size() - 1)),
              UPGRADE_ARCHIVER));
    }
    if (archive.behind().contains(ArchiveList.ALL_KEYSPACES)) {
      return Stream.of(
          ofCluster(subject + " has no recent point with all keyspaces and transactions", SEE_LOG));
    }
    Set<String> behind = new HashSet<>(archive.behind());
    return view.groups().stream()
        .filter(group -> group.keyspace().filter(behind::contains).isPresent())
        .map(group ->
            Finding.of(
                Kind.ARCHIVE_BEHIND,
                group,
                "%s is missing in the recent restore points".formatted(group.name()),
                "%s for %s".formatted(SEE_LOG, subject)));
  }

  /// An archiver of release 0.6 reports no terms. Later ones report doubtful copies themselves.
  private List<GroupView> doubtful(ArchiveCoverage coverage) {
    return coverage.hasTerms() || coverage.getSpansCount() == 0
        ? List.of()
        : view.groups().stream()
            .filter(group -> group.keyspace().filter(this::needsDigest).isPresent())
            .toList();
  }

  private boolean needsDigest(String keyspace) {
    return KeyDigest.isNeededAt(view.revisions().expectedMaxOf(keyspace));
  }

  private static Finding ofCluster(String sentence, String nextStep) {
    return new Finding(
        Kind.ARCHIVE_BEHIND, Finding.Subject.CLUSTER, "", Finding.NO_GROUP, sentence, nextStep);
  }
}
