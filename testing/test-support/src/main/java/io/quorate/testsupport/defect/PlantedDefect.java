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
/// seed: one that has found it, which is tried first
/// caught by: the rule that is broken, or the exception that is thrown
/// seeds: the most that a search has needed
/// ---- instead of
/// the lines of the source, which must be there exactly once
/// ---- stands
/// the lines with the defect
/// ```
///
/// @param faults nothing for all default kinds
/// @param seeds a number, or "more than" one
public record PlantedDefect(
    String name,
    String title,
    String rule,
    Path source,
    List<String> faults,
    DefectSettings settings,
    long seed,
    String caughtBy,
    String seeds,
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
        Long.parseLong(fact("seed", head)),
        fact("caught by", head),
        fact("seeds", head),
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
    String under = settings.changed().isEmpty() ? faultNames() : faultNames() + "; " + settings;
    return "| %s (`%s`) | %s | %s | %s | `%s` |\n"
        .formatted(title, name, rule, under, seeds, caughtBy);
  }

  private static String fact(String name, List<String> head) {
    return head.stream()
        .filter(line -> line.startsWith(name + ": "))
        .findFirst()
        .map(line -> line.substring(name.length() + 2))
        .orElseThrow(() -> new AssertionError("no %s in %s".formatted(name, head)));
  }

  /// How many seeds a search may try: many more than it took.
  int seedsMax() {
    return 200 + 20 * seedCount();
  }

  private int seedCount() {
    return Integer.parseInt(seeds.replace("more than ", ""));
  }

  /// A copy with the results of a search from seed 1 on.
  PlantedDefect found(long byTheSeed, String by) {
    String afterSeeds = byTheSeed > seedCount() ? String.valueOf(byTheSeed) : seeds;
    return new PlantedDefect(
        name, title, rule, source, faults, settings, byTheSeed, by, afterSeeds, instead, stands);
  }

  void write() throws IOException {
    String text =
        "%s\nrule: %s\nsource: %s\nfaults: %s\nworld: %s\nseed: %d\ncaught by: %s\nseeds: %s\n"
                .formatted(
                    title,
                    rule,
                    ROOT.relativize(source),
                    faultNames(),
                    settings,
                    seed,
                    caughtBy,
                    seeds)
            + INSTEAD
            + instead
            + STANDS
            + stands;
    Files.writeString(FOLDER.resolve(name + ".txt"), text);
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
