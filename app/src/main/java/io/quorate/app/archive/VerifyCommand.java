package io.quorate.app.archive;

import io.quorate.archive.read.Catalog;
import io.quorate.archive.read.Coverage;
import io.quorate.archive.read.Verification;
import io.quorate.cli.archive.ByteProgress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/// `quorate archive verify`.
@Command(
    name = "verify",
    header = "Reads a whole archive, and reports missing or damaged objects.",
    description = {
      "",
      "It decrypts every point and every base (a full copy of a keyspace) that a restore can need."
          + " For each keyspace it replays the changes after the oldest and the two newest bases, and"
          + " compares the result with the newest base. These changes wait in the directory for"
          + " temporary files.",
      "",
      "It cannot tell whether the newest points were deleted, so check the time of the last one."
    },
    footer = {
      "",
      "Exit codes: 0 nothing is damaged; 1 something is, or the archive cannot be read."
    })
final class VerifyCommand extends ArchiveReading {
  private static final int PROBLEMS_SHOWN = 50;

  record Report(
      String timeline,
      String lastPoint,
      long points,
      long bases,
      long bytes,
      long replayedChains,
      long comparedChains,
      List<String> problems) {}

  @Override
  int read(Catalog catalog) throws IOException {
    List<Report> reports = new ArrayList<>();
    try (ByteProgress progress = new ByteProgress(progress(), "checked")) {
      for (Coverage timeline : catalog.timelines()) {
        Verification.Result result =
            new Verification(timeline, progress).run(Path.of(System.getProperty("java.io.tmpdir")));
        reports.add(
            new Report(
                "%016x".formatted(timeline.timeline().id()),
                timeline.newest().time().toString(),
                result.points(),
                result.bases(),
                result.bytes(),
                result.chains(),
                result.comparisons(),
                result.problems()));
      }
    }
    show(reports, (all, out) -> all.forEach(each -> print(each, out)));
    return reports.stream().allMatch(each -> each.problems.isEmpty()) ? 0 : 1;
  }

  private static void print(Report report, PrintWriter out) {
    report.problems.stream().limit(PROBLEMS_SHOWN).forEach(out::println);
    out.printf(
        "Timeline %s up to %s: %s. Points: %,d, bases: %,d, bytes: %,d. Chains replayed: %,d, compared with the next base: %,d.%n",
        report.timeline,
        report.lastPoint,
        report.problems.isEmpty()
            ? "intact"
            : "DAMAGED (problems: %,d)".formatted(report.problems.size()),
        report.points,
        report.bases,
        report.bytes,
        report.replayedChains,
        report.comparedChains);
  }
}
