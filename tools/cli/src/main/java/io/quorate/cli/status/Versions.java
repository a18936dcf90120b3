package io.quorate.cli.status;

import io.quorate.cli.status.MemberReport.Member;
import io.quorate.client.ClusterVersions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The releases of the members and the cluster version in `quorate status`.
final class Versions {
  /// What one member knows about the release of a member. Unknown values are null.
  ///
  /// @param pin its pin of the cluster version, if that is below its release
  /// @param takesPart whether it is connected, and negotiates the cluster version
  record OfMember(String id, @Nullable String version, @Nullable String pin, boolean takesPart) {
    static OfMember of(ClusterVersions.Member said) {
      return new OfMember(
          Long.toHexString(said.id()),
          said.release().orElse(null),
          said.pin().orElse(null),
          said.takesPart());
    }
  }

  private Versions() {}

  /// Release 0.4 and earlier ones do not name their number, but the other members know it.
  static List<MemberReport> completed(List<MemberReport> reports) {
    return reports.stream().map(report -> completed(report, reports)).toList();
  }

  private static MemberReport completed(MemberReport report, List<MemberReport> all) {
    Member member = report.member();
    if (member == null || report.version() != null) {
      return report;
    }
    return report.withVersion(
        all.stream()
            .flatMap(other -> other.memberVersions().stream())
            .filter(known -> known.id().equals(member.id()) && !known.takesPart())
            .map(OfMember::version)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null));
  }

  /// The cluster version, and why it is not raised; one line unless the members disagree.
  static List<String> lines(List<MemberReport> reports) {
    return reports.stream().flatMap(report -> line(report).stream()).distinct().toList();
  }

  private static Optional<String> line(MemberReport report) {
    Member member = report.member();
    String cluster = report.clusterVersion();
    if (member == null || cluster == null) {
      return Optional.empty();
    }
    List<String> obstacles =
        cluster.equals(report.version())
            ? List.of()
            : report.memberVersions().stream()
                .flatMap(each ->
                    obstacle(each, report).map(why -> member.named(each.id()) + why).stream())
                .toList();
    return Optional.of(
        "cluster version "
            + cluster
            + (obstacles.isEmpty() ? "" : ", not raised because " + String.join(", ", obstacles)));
  }

  private static Optional<String> obstacle(OfMember other, MemberReport observer) {
    if (other.pin() != null) {
      return Optional.of(" is pinned to " + other.pin());
    }
    if (other.version() == null) {
      return Optional.of(" has not connected, or runs 0.1");
    }
    if (!other.version().equals(observer.version())) {
      return Optional.of(" runs " + other.version());
    }
    return other.takesPart() ? Optional.empty() : Optional.of(" is down or not connected");
  }
}
