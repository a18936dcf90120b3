package io.quorate.cli.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The timeline of the cluster in `quorate status`.
final class Timelines {
  private Timelines() {}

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
