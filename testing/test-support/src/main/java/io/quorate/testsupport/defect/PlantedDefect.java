package io.quorate.testsupport.defect;

import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A bug that is planted into the product: a few lines of one source file in another version. It is
/// a text file of this form, whose name is the defect's name:
///
/// ```
/// what the product does with it
/// rule: what it breaks
/// source: the file, from the root of the project
/// faults: the kinds of fault that reveal it, or all
/// world: the settings that differ from the default (DefectSettings)
/// caught by: the rule that has to find it; after a colon, a part of its message
/// ---- instead of
/// the lines of the source, which must be there exactly once
/// ---- stands
/// the lines with the defect
/// ```
///
/// The defect is planted by redefining loaded classes. It can therefore change only the bodies of
/// methods, and must keep their lambdas and what these capture. Static initialisers do not run
/// again.
///
/// @param faults nothing for all default kinds
public record PlantedDefect(
    String name,
    String title,
    String rule,
    Path source,
    List<String> faults,
    DefectSettings settings,
    String caughtBy,
    String instead,
    String stands) {
  private static final Path ROOT = Checkout.ROOT;

  private static final Path FOLDER = ROOT.resolve("testing/simulator/src/test/resources/defects");
  private static final String ALL = "all";
  private static final String INSTEAD = "---- instead of\n";
  private static final String STANDS = "---- stands\n";

  /// All defects, sorted by name.
  public static List<PlantedDefect> all() {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.sorted().map(PlantedDefect::read).toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// @throws AssertionError if there is no such defect
  public static PlantedDefect named(String name) {
    return read(FOLDER.resolve(name + ".txt"));
  }

  private static PlantedDefect read(Path file) {
    String text;
    try {
      text = Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    int instead = text.indexOf(INSTEAD);
    int stands = text.indexOf(STANDS);
    List<String> head = text.substring(0, instead).lines().toList();
    return new PlantedDefect(
        file.getFileName().toString().replace(".txt", ""),
        head.get(0),
        fact("rule", head),
        ROOT.resolve(fact("source", head)),
        faults(fact("faults", head)),
        DefectSettings.of(fact("world", head)),
        fact("caught by", head),
        text.substring(instead + INSTEAD.length(), stands),
        text.substring(stands + STANDS.length()));
  }

  private static List<String> faults(String words) {
    return words.equals(ALL) ? List.of() : List.of(words.split(", "));
  }

  private String faultNames() {
    return faults.isEmpty() ? ALL : String.join(", ", faults);
  }

  /// The row of this defect in the table of the documentation.
  public String row() {
    String under = settings.areUsual() ? faultNames() : faultNames() + "; " + settings;
    return "| %s (`%s`) | %s | %s | `%s` |\n".formatted(title, name, rule, under, caughtBy);
  }

  private static String fact(String name, List<String> head) {
    return head.stream()
        .filter(line -> line.startsWith(name + ": "))
        .findFirst()
        .map(line -> line.substring(name.length() + 2))
        .orElseThrow(() -> new AssertionError("no %s in %s".formatted(name, head)));
  }

  /// Whether this failure of a [DefectSimulation] is the one that has to find the defect.
  boolean isCaughtBy(String failure) {
    String[] expected = caughtBy.split(": ", 2);
    return failure.split(":", 2)[0].equals(expected[0])
        && (expected.length == 1 || failure.contains(expected[1]));
  }

  /// The source file with the defect.
  ///
  /// @throws AssertionError if the lines are not there, or more than once
  public String patchedSource() throws IOException {
    String text = Files.readString(source);
    int at = text.indexOf(instead);
    if (at < 0 || text.indexOf(instead, at + 1) >= 0) {
      throw new AssertionError(
          "'%s' does not apply: its lines are not exactly once in %s"
              .formatted(name, ROOT.relativize(source)));
    }
    return text.substring(0, at) + stands + text.substring(at + instead.length());
  }
}
