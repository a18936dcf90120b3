package io.quorate.cli.status;

import io.quorate.cli.health.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member before release 0.6 has no findings. This passes on what it says about itself.
final class EarlierRelease {
  private EarlierRelease() {}

  static Verdict verdict(String endpoint, MemberReport.@Nullable Member member) {
    List<String> complaints = new ArrayList<>();
    if (member != null) {
      complaints.addAll(member.shortages());
      complaints.addAll(member.damages());
      if (member.groups().troubled() > 0) {
        complaints.add("groups with problems: " + member.groups().troubled());
      }
      if (member.noSpace() || member.corrupt()) {
        complaints.add("an alarm is active");
      }
    }
    List<Verdict.Finding> findings = new ArrayList<>();
    for (String complaint : complaints) {
      findings.add(
          new Verdict.Finding(
              "reported",
              "warning",
              "member",
              endpoint,
              "REPORTED",
              "%s reports: %s".formatted(endpoint, complaint),
              "see --json"));
    }
    findings.add(
        new Verdict.Finding(
            "unchecked",
            "unknown",
            "cluster",
            "",
            "NOT CHECKED",
            "%s runs a release before 0.6, which checks no other member".formatted(endpoint),
            "name all members in --endpoints"));
    return new Verdict(complaints.isEmpty(), endpoint, 0, 0, 0, findings);
  }
}
