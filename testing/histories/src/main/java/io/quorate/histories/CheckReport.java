package io.quorate.histories;

import io.quorate.checker.Verdict;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;

/// The result for one file.
///
/// @param model the complete name, with the object
/// @param guessed whether the file, and not the user, has named the object
/// @param initial the initial value of registers, if the file, and not the user, has shown it
/// @param processes the names of processes by their numbers, if they have names
/// @param operations the number of operations, without failed ones
public record CheckReport(
    String file,
    String model,
    boolean guessed,
    Optional<Object> initial,
    Map<Long, String> processes,
    int operations,
    double readSeconds,
    double checkSeconds,
    Findings findings) {
  public void print(PrintWriter out) {
    out.printf(
        "%s: %s  (%s%s%s, %,d operations, read in %.2f s, checked in %.2f s)%n",
        file,
        findings instanceof LevelSurvey survey ? survey.summary() : word(findings.verdict()),
        model,
        guessed ? " as the file shows" : "",
        initial.map(value -> ", initially " + value).orElse(""),
        operations,
        readSeconds,
        checkSeconds);
    switch (findings) {
      case Findings.OfModel(var verdict, var order) -> {
        printReason(verdict, out);
        order.ifPresent(operations -> {
          out.println("  in this order:");
          operations.forEach(each -> out.printf("  process %d: %s%n", each.process(), each));
        });
      }
      case LevelSurvey(var verdicts) -> printLevels(verdicts, out);
    }
    if (!(findings.verdict() instanceof Verdict.Holds) || findings instanceof LevelSurvey) {
      processes.forEach((number, name) -> out.printf("process %d is %s%n", number, name));
    }
  }

  private static void printLevels(Map<Level, Verdict> verdicts, PrintWriter out) {
    verdicts.forEach((level, verdict) -> {
      if (!(verdict instanceof Verdict.Holds)) {
        out.printf("%n%s: %s%n", level.word(), word(verdict));
        printReason(verdict, out);
      }
    });
  }

  private static void printReason(Verdict verdict, PrintWriter out) {
    switch (verdict) {
      case Verdict.Holds _ -> {}
      case Verdict.Violated(var example) -> {
        out.println();
        example.timeLine().lines().forEach(out::println);
        out.println();
        example.why().lines().forEach(out::println);
        out.println();
      }
      case Verdict.Undecided(var limit, var ordered, var all) ->
          out.printf(
              "  reason: %s%s%n",
              limit,
              ordered == 0
                  ? ""
                  : ", after ordering %,d of %,d answered operations".formatted(ordered, all));
    }
  }

  public static String word(Verdict verdict) {
    return switch (verdict) {
      case Verdict.Holds _ -> "holds";
      case Verdict.Violated _ -> "violated";
      case Verdict.Undecided _ -> "undecided";
    };
  }
}
