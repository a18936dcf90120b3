package io.quorate.cli.status;

import io.quorate.bytes.DurationText;
import io.quorate.bytes.SizeText;
import io.quorate.cli.Advice;
import io.quorate.cli.Table;
import io.quorate.cli.health.Verdict;
import io.quorate.cli.keyspace.PlacementText;
import io.quorate.cli.status.MemberReport.FileCheck;
import io.quorate.cli.status.MemberReport.Member;
import io.quorate.client.MemoryAccount;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The output of `quorate status` for people: the findings, a table of replicas, a table of
/// leadership and its timing, and the placement.
final class StatusText {
  private static final String[] REPLICAS = {
    "ENDPOINT",
    "MEMBER",
    "ROLE",
    "TERM",
    "REVISION",
    "APPLIED",
    "LAG",
    "BEHIND",
    "SNAPSHOT",
    "DISK",
    "CHECKED"
  };
  private static final String[] LEADING = {
    "ENDPOINT",
    "LEADS",
    "PRIORITY",
    "HEARD",
    "BROADCAST",
    "ELECTION TIMEOUT",
    "LEADER LOST EVERY",
    "MARGIN",
    "VERSION"
  };

  /// Keeps the findings on the screen when there are hundreds of keyspaces.
  private static final int KEYSPACES_MAX = 5;

  private StatusText() {}

  static void print(List<MemberReport> reports, boolean listsAll, PrintWriter out) {
    MemberReport.verdictOf(reports)
        .ifPresent(verdict -> print(verdict, MemberReport.areHealthy(reports), listsAll, out));
    for (MemberReport report : reports) {
      if (report.problem() != null) {
        out.println(
            (report.health() == null ? "no answer from " : "cannot show the replica at ")
                + Advice.addTo(report.endpoint() + ": " + report.problem()));
      }
    }
    if (Timelines.differ(reports)) {
      out.println(
          "The endpoints belong to different clusters, or some have missed a recovery: see their timelines below.");
    }
    Table replicas = new Table(REPLICAS);
    Table leading = new Table(LEADING);
    for (MemberReport report : reports) {
      Member member = report.member();
      if (member == null) {
        List<String> unknown = new ArrayList<>(Collections.nCopies(REPLICAS.length, "-"));
        unknown.set(0, report.endpoint());
        unknown.set(2, report.lacksReplica() ? "no replica" : "no answer");
        replicas.row(unknown.toArray(String[]::new));
      } else {
        replicas.row(replica(report.endpoint(), member));
        leading.row(leading(report, member));
      }
    }
    replicas.print(out);
    if (reports.stream().anyMatch(report -> report.member() != null)) {
      leading.print(out);
    }
    printMemory(reports, out);
    MemberReport.withBestPlacement(reports)
        .map(MemberReport::placement)
        .ifPresent(grid -> PlacementText.print(grid, KEYSPACES_MAX, out));
    out.println();
    reports.stream()
        .map(MemberReport::member)
        .filter(Objects::nonNull)
        .map(StatusText::membersAsSeenBy)
        .distinct()
        .forEach(out::println);
    Versions.lines(reports).forEach(out::println);
    Timelines.lines(reports).forEach(out::println);
    ArchiveSummary.lines(reports).forEach(out::println);
    if (reports.stream().allMatch(MemberReport::lacksReplica)) {
      out.println(
          "No endpoint holds this keyspace: 'quorate placement show --keyspace NAME' names its members.");
    }
  }

  private static void print(Verdict verdict, boolean isHealthy, boolean listsAll, PrintWriter out) {
    if (verdict.members() > 0) {
      out.printf(
          "%s: %s reaches %d of %d members%s.%n",
          isHealthy ? "No problem found" : "Problems found",
          verdict.observer(),
          verdict.answeringMembers(),
          verdict.members(),
          verdict.spareMembers() < 0
              ? ""
              : verdict.spareMembers() == 0
                  ? "; one more failure can stop the cluster or a keyspace"
                  : "; %d of them may fail".formatted(verdict.spareMembers()));
    }
    (listsAll ? verdict.allLines() : verdict.lines()).forEach(out::println);
  }

  /// How full each account is. Members of one release have the same accounts.
  private static void printMemory(List<MemberReport> reports, PrintWriter out) {
    Map<List<String>, Table> tables = new LinkedHashMap<>();
    for (MemberReport report : reports) {
      List<String> titles = new ArrayList<>(List.of("MEMORY OF"));
      List<String> cells = new ArrayList<>(List.of(report.endpoint()));
      for (MemoryAccount account : report.memory()) {
        titles.add(account.name().toUpperCase(Locale.ROOT));
        cells.add(100 * account.bytes() / Math.max(1, account.bytesMax()) + "%");
      }
      if (!report.memory().isEmpty()) {
        tables
            .computeIfAbsent(titles, _ -> new Table(titles.toArray(String[]::new)))
            .row(cells.toArray(String[]::new));
      }
    }
    tables.values().forEach(table -> table.print(out));
  }

  private static String[] replica(String endpoint, Member member) {
    return new String[] {
      endpoint,
      member.names().getOrDefault(member.id(), member.id()),
      member.learners().contains(member.id()) ? "learner" : member.role(),
      Long.toString(member.term()),
      Long.toString(member.revision()),
      Long.toString(member.appliedIndex()),
      Long.toString(member.lagEntries()),
      time(member.behindMs()),
      member.snapshotIndex() == 0
          ? "-"
          : member.snapshotIndex() + " (" + SizeText.of(member.snapshotBytes()) + ")",
      SizeText.of(member.diskBytes()),
      checked(member.fileCheck())
    };
  }

  private static String checked(FileCheck check) {
    if (check.checkedBytes() < check.bytes()) {
      return 100 * check.checkedBytes() / check.bytes() + "%";
    }
    return check.completedMs() == null ? "-" : time(check.completedMs()) + " ago";
  }

  private static String[] leading(MemberReport report, Member member) {
    return new String[] {
      report.endpoint(),
      "%d of %d".formatted(member.groups().led(), member.groups().hosted()),
      Integer.toString(member.leaderPriority()),
      time(member.leaderHeardMs()),
      member.margin() == null
          ? "-"
          : DurationText.of(Duration.ofNanos(member.broadcastMicros() * 1000)),
      time(member.electionTimeoutMs()),
      member.leadersLost() == 0
          ? "> " + time(member.hostedMs())
          : time(member.hostedMs() / member.leadersLost()),
      member.margin() == null ? "-" : member.margin() + "x",
      Objects.requireNonNullElse(report.version(), "<0.5")
    };
  }

  private static String membersAsSeenBy(Member member) {
    String learners =
        member.learners().isEmpty() ? "" : ", learners " + named(member, member.learners());
    return "voters " + named(member, member.voters()) + learners;
  }

  private static String named(Member member, List<String> ids) {
    return ids.stream().map(member::named).sorted().collect(Collectors.joining(", "));
  }

  static String time(@Nullable Long millis) {
    return millis == null ? "-" : DurationText.of(Duration.ofMillis(millis));
  }
}
