package io.quorate.cli.status;

import io.quorate.cli.keyspace.PlacementText;
import io.quorate.cli.status.MemberReport.GroupProblem;
import io.quorate.cli.status.MemberReport.Groups;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The problems of all groups, in all keyspaces: one for each cause, with the members that report
/// it.
final class ClusterProblems {
  /// @param kind such as `NO LEADER`; empty if there are more problems than the members name
  /// @param text what has the problem, and what to do about it
  /// @param reportedBy endpoints, and how each sees it
  record Problem(String kind, String text, List<String> reportedBy) {
    @Override
    public String toString() {
      return "%s%s, reported by %s"
          .formatted(kind.isEmpty() ? "" : kind + ": ", text, String.join(", ", reportedBy));
    }
  }

  private record Cause(String kind, String text) {}

  private final Map<Cause, List<String>> tellers = new LinkedHashMap<>();

  private ClusterProblems() {}

  static ClusterProblems of(List<MemberReport> reports) {
    ClusterProblems troubles = new ClusterProblems();
    for (MemberReport report : reports) {
      MemberReport.Member member = report.member();
      if (member != null) {
        if (member.noSpace() && member.shortages().isEmpty()) { // a server of an earlier version
          troubles.tells(
              report.endpoint(),
              "NO SPACE",
              "the disk or the quota of a keyspace is full (see quorate keyspace list)");
        }
        member
            .shortages()
            .forEach(shortage -> troubles.tells(report.endpoint(), "NO SPACE", shortage));
        member.damages().forEach(damage -> troubles.tells(report.endpoint(), "DAMAGED", damage));
        if (member.corrupt()
            && member.groups().troubles().stream().allMatch(each -> each.diverged().isEmpty())) {
          troubles.tells(
              report.endpoint(),
              "CORRUPT",
              "keyspace default refuses changes until 'etcdctl alarm disarm'");
        }
        troubles.add(report.endpoint(), member);
      }
    }
    MemberReport.withBestPlacement(reports).ifPresent(troubles::addPlacement);
    return troubles;
  }

  private void addPlacement(MemberReport report) {
    PlacementText.problems(Objects.requireNonNull(report.placement()))
        .forEach((kind, text) -> tells(report.endpoint(), kind, text));
  }

  private void add(String endpoint, MemberReport.Member member) {
    Groups groups = member.groups();
    for (GroupProblem trouble : groups.troubles()) {
      trouble
          .diverged()
          .forEach(id -> tells(endpoint, "CORRUPT", corrupt(member.named(id), trouble)));
      if (!trouble.hasLeader()) {
        tells(endpoint, "NO LEADER", trouble.name());
      }
      if (trouble.lagEntries() > 0) {
        tells(
            "%s (%d entries, %s behind)"
                .formatted(endpoint, trouble.lagEntries(), StatusText.time(trouble.behindMs())),
            "LAGGING",
            trouble.name());
      }
      if (trouble.slowBroadcastMicros() > 0) {
        tells(
            "%s (%s)".formatted(endpoint, StatusText.time(trouble.slowBroadcastMicros() / 1000)),
            "SLOW",
            "%s, reaching a majority takes more than a tenth of the election timeout"
                .formatted(trouble.name()));
      }
    }
    int unnamed = groups.troubled() - groups.troubles().size();
    if (unnamed > 0) {
      tells(endpoint, "", unnamed + " more groups with problems");
    }
  }

  private static String corrupt(String id, GroupProblem trouble) {
    return "%s, the state of member %s differs from the others (see quorate repair --help)"
        .formatted(trouble.name(), id);
  }

  private void tells(String teller, String kind, String text) {
    tellers.computeIfAbsent(new Cause(kind, text), _ -> new ArrayList<>()).add(teller);
  }

  boolean isEmpty() {
    return tellers.isEmpty();
  }

  List<Problem> all() {
    return tellers.entrySet().stream()
        .map(each -> new Problem(each.getKey().kind(), each.getKey().text(), each.getValue()))
        .toList();
  }

  List<String> lines() {
    return all().stream().map(Problem::toString).toList();
  }
}
