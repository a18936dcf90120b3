package io.quorate.check;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import io.quorate.histories.Level;
import io.quorate.histories.ObjectKind;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Explains a level to users, with the smallest histories that separate it from its neighbours.
final class LevelHelp {
  private final PrintWriter out;

  LevelHelp(PrintWriter out) {
    this.out = out;
  }

  /// The levels and objects, for the command's help.
  static List<String> summary() {
    List<String> lines = new ArrayList<>();
    lines.add("");
    lines.add(
        "Levels of single operations, the strongest first: %s."
            .formatted(names(Level.of(ObjectKind.KV))));
    lines.add("");
    lines.add("Levels of transactions: %s.".formatted(names(Level.of(ObjectKind.TXN))));
    lines.add("");
    lines.add("Objects and their operations:");
    lines.add("");
    for (ObjectKind kind : ObjectKind.values()) {
      lines.add("  %-18s  %s".formatted(kind.word(), kind.operations()));
    }
    return lines;
  }

  void print(Level level) {
    out.println(level.word() + ": " + level.definition());
    out.println("  forbids      " + level.forbids());
    out.println("  implies      " + names(level.next()));
    out.println("  implied by   " + names(level.previous()));
    if (!level.otherNames().isEmpty()) {
      out.println("  other names  " + String.join(", ", level.otherNames()));
    }
    out.println(
        "  objects      "
            + Stream.of(ObjectKind.values())
                .filter(level::appliesTo)
                .map(ObjectKind::word)
                .collect(Collectors.joining(", ")));
    for (ExampleHistory example : ExampleHistory.all()) {
      if (example.forbidden() == level || example.allowed() == level) {
        print(example);
      }
    }
  }

  private static String names(List<Level> levels) {
    return levels.isEmpty()
        ? "no other level"
        : levels.stream().map(Level::word).collect(Collectors.joining(", "));
  }

  /// The checker explains the example, as it explains other files.
  private void print(ExampleHistory example) {
    if (example.load().check(Set.of(example.forbidden()), Limit.ordinary())
        instanceof Verdict.Violated(var violation)) {
      out.printf("%n%s, not %s:%n%n", example.allowed().word(), example.forbidden().word());
      violation.timeLine().lines().forEach(line -> out.println("  " + line));
      out.println();
      violation.why().lines().forEach(line -> out.println("  " + line));
    }
  }
}
