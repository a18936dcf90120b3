package io.quorate.cli.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The timeline of the cluster in `quorate status`.
final class Timelines {
  private Timelines() {}

  /// Whether the endpoints are not all on one timeline, and so not of one healthy cluster.
  static boolean differ(List<MemberReport> reports) {
    return reports.stream().map(MemberReport::timeline).filter(Objects::nonNull).distinct().count()
        > 1;
  }

  /// One line, unless members disagree. A member that is behind may still have the former timeline.
  static List<String> lines(List<MemberReport> reports) {
    Map<String, List<String>> endpoints = new LinkedHashMap<>();
    for (MemberReport report : reports) {
      String timeline = report.timeline();
      if (timeline != null) {
        endpoints.computeIfAbsent(timeline, _ -> new ArrayList<>()).add(report.endpoint());
      }
    }
    return endpoints.entrySet().stream()
        .map(each ->
            "timeline "
                + each.getKey()
                + (endpoints.size() == 1 ? "" : " at " + String.join(", ", each.getValue())))
        .toList();
  }
}
