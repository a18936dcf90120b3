package io.quorate.testsupport.defect;

import io.quorate.testsupport.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Requires that a simulation finds a planted defect. The recorded seed is only tried first: any
/// change of the code may shift random choices, and then other seeds are tried.
///
/// The property `quorate.rewrite` records the seed that has found it. `quorate.defects.only` names
/// the defects to look for.
public final class DefectSearch {
  private static final List<String> ONLY =
      Stream.of(System.getProperty("quorate.defects.only", "").split(",", -1))
          .filter(name -> !name.isEmpty())
          .toList();

  private static final boolean REWRITE = Boolean.getBoolean("quorate.rewrite");
  private static final int NEXT_SEEDS = 5;

  private DefectSearch() {}

  /// A test for each of these defects. A quick build runs the first one of a sample, CI the sample,
  /// and the campaign all.
  ///
  /// @param simulation has a public constructor for the names of the faults and the text of the
  ///   settings. It returns the name of the rule that a seed breaks, or an empty text
  /// @param folder for compiled classes
  public static Stream<DynamicTest> tests(
      Predicate<PlantedDefect> which,
      List<String> sample,
      Class<? extends LongFunction<String>> simulation,
      Path folder) {
    List<PlantedDefect> defects = PlantedDefect.all().stream().filter(which).toList();
    if (!defects.stream().map(PlantedDefect::name).toList().containsAll(sample)) {
      throw new AssertionError("not all of these defects exist: " + sample);
    }
    return defects.stream()
        .filter(defect -> isSelected(defect.name(), sample))
        .map(defect ->
            DynamicTest.dynamicTest(defect.name(), () -> find(defect, simulation, folder)));
  }

  private static boolean isSelected(String name, List<String> sample) {
    if (!ONLY.isEmpty()) {
      return ONLY.contains(name);
    }
    return switch (Effort.current()) {
      case QUICK -> sample.get(0).equals(name);
      case CI -> sample.contains(name);
      case FULL, NIGHTLY -> true;
    };
  }

  private static void find(
      PlantedDefect defect, Class<? extends LongFunction<String>> simulation, Path folder)
      throws IOException, ReflectiveOperationException {
    Path classes = Files.createDirectories(folder.resolve(defect.name()));
    try (PatchedProduct product = new PatchedProduct(defect, simulation, classes)) {
      if (product.brokenRule(defect.seed()).equals(Optional.of(defect.caughtBy()))) {
        return;
      }
      PlantedDefect found = search(defect, product);
      String withoutDefect = PatchedProduct.instance(simulation, defect).apply(found.seed());
      if (!withoutDefect.isEmpty()) {
        throw new AssertionError(
            "seed %d breaks %s without the defect, too".formatted(found.seed(), withoutDefect));
      }
      if (REWRITE) {
        found.write();
      }
    }
  }

  /// The first seed that breaks the recorded rule. If results are recorded, another rule will do,
  /// unless one of the next seeds breaks that one.
  private static PlantedDefect search(PlantedDefect defect, PatchedProduct product) {
    List<PlantedDefect> others = new ArrayList<>();
    for (long seed = 1; seed <= defect.seedsMax(); seed++) {
      Optional<String> rule = product.brokenRule(seed);
      if (rule.isPresent()) {
        PlantedDefect found = defect.found(seed, rule.get());
        if (rule.get().equals(defect.caughtBy())) {
          return found;
        }
        others.add(found);
      }
      if (REWRITE && !others.isEmpty() && seed >= others.get(0).seed() + NEXT_SEEDS) {
        return others.get(0);
      }
    }
    throw new AssertionError(
        "none of %d seeds breaks %s; others break %s"
            .formatted(
                defect.seedsMax(),
                defect.caughtBy(),
                others.stream().map(PlantedDefect::caughtBy).distinct().toList()));
  }
}
