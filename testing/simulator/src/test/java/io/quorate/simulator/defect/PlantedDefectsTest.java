package io.quorate.simulator.defect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Shows that the simulator finds bugs: each planted defect is compiled into a copy of the product,
/// and a simulation of that copy must break a rule.
///
/// A quick build runs some, CI a sample, and the campaign all of them. `docs/planted-defects.md`
/// has the commands that run single defects, and that search for new seeds.
class PlantedDefectsTest {
  /// One for each area: elections, votes on disk, log replication, disk faults, reads, leases,
  /// members, sessions, transactions of one group, Multi-Paxos, atomic commit, Zab.
  private static final List<String> SAMPLE =
      List.of(
          "two-votes-per-term",
          "vote-lost-at-restart",
          "conflicting-entries-kept",
          "missing-sync",
          "read-without-heartbeat-round",
          "lease-read-before-own-entry",
          "learners-count-for-quorum",
          "retried-command-applied-twice",
          "txn-ignores-compares",
          "quorums-without-intersection",
          "e3pc-half-is-a-quorum",
          "zab-proposal-accepted-after-gap");

  /// How many of the sample a quick build runs.
  private static final int QUICK = 1;

  private static final List<String> ONLY =
      Stream.of(System.getProperty("quorate.defects.only", "").split(","))
          .filter(name -> !name.isEmpty())
          .toList();
  private static final boolean RESEED = Boolean.getBoolean("quorate.rewrite");
  private static final int TRIALS = Integer.getInteger("quorate.defects.trials", 0);
  private static final int SEEDS_MAX = 1000;

  /// The number of seeds to try, beginning with the recorded one. A change of the code shifts
  /// random choices, but one of the next seeds still finds a defect that is found often.
  private static final int SEEDS_TRIED = 5;

  private static final Path PAGE = PlantedDefect.ROOT.resolve("docs/planted-defects.md");
  private static final String TABLE_HEAD =
      """
      | defect | rule | under | seeds to find it | found by |
      | --- | --- | --- | --- | --- |
      """;

  @TempDir private Path folder;

  private static boolean isSelected(PlantedDefect defect) {
    if (!ONLY.isEmpty()) {
      return ONLY.contains(defect.name());
    }
    return switch (Effort.current()) {
      case QUICK -> SAMPLE.subList(0, QUICK).contains(defect.name());
      case CI -> SAMPLE.contains(defect.name());
      case FULL -> true;
    };
  }

  @TestFactory
  Stream<DynamicTest> the_simulator_finds_the_defect() {
    return PlantedDefect.all().stream()
        .filter(defect -> defect.settings().get("servers") == 0)
        .filter(PlantedDefectsTest::isSelected)
        .map(defect -> DynamicTest.dynamicTest(defect.name(), () -> find(defect)));
  }

  @Test
  void every_defect_applies_to_the_source() throws IOException {
    for (PlantedDefect defect : PlantedDefect.all()) {
      assertThat(defect.patchedSource()).isNotEmpty();
    }
  }

  @Test
  void the_sample_names_defects() {
    assertThat(PlantedDefect.all()).extracting(PlantedDefect::name).containsAll(SAMPLE);
  }

  @Test
  void the_page_lists_all_defects() throws IOException {
    StringBuilder table = new StringBuilder(TABLE_HEAD);
    PlantedDefect.all().forEach(defect -> table.append(defect.row()));
    String page = Files.readString(PAGE);
    String prose = page.substring(0, page.indexOf(TABLE_HEAD));
    if (TRIALS > 0 || RESEED) {
      Files.writeString(PAGE, prose + table);
    }
    assertThat(Files.readString(PAGE)).isEqualTo(prose + table);
  }

  private void find(PlantedDefect defect) throws Exception {
    Path classes = Files.createDirectories(folder.resolve(defect.name()));
    try (PatchedProduct product = new PatchedProduct(defect, classes)) {
      if (TRIALS > 0) {
        measure(defect, product);
        return;
      }
      List<String> broken = new ArrayList<>();
      for (int i = 0; i < SEEDS_TRIED && !broken.contains(defect.caughtBy()); i++) {
        broken.add(product.brokenRule(defect.seed() + i).orElse("none"));
      }
      if (RESEED && !broken.contains(defect.caughtBy())) {
        reseed(defect, product);
      } else {
        assertThat(broken)
            .as("rules broken by '%s' with the seeds from %d on", defect.name(), defect.seed())
            .contains(defect.caughtBy());
      }
    }
  }

  /// Takes the first seed that breaks any rule, unless one of the next breaks the same rule as
  /// before.
  private static void reseed(PlantedDefect defect, PatchedProduct product) throws IOException {
    Optional<PlantedDefect> found = Optional.empty();
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      Optional<String> rule = product.brokenRule(seed);
      boolean same = rule.equals(Optional.of(defect.caughtBy()));
      if (rule.isPresent() && (same || found.isEmpty())) {
        found = Optional.of(defect.found(seed, rule.get(), defect.seeds()));
      }
      if (same || (found.isPresent() && seed >= found.get().seed() + SEEDS_TRIED)) {
        break;
      }
    }
    record(found);
  }

  private static void measure(PlantedDefect defect, PatchedProduct product) throws IOException {
    int[] tries = new int[TRIALS];
    Optional<PlantedDefect> found = Optional.empty();
    for (int trial = 0; trial < TRIALS; trial++) {
      Optional<String> rule = Optional.empty();
      long seed = (long) SEEDS_MAX * trial;
      while (rule.isEmpty() && tries[trial]++ < SEEDS_MAX) {
        rule = product.brokenRule(++seed);
      }
      if (found.isEmpty() && rule.isPresent()) {
        found = Optional.of(defect.found(seed, rule.get(), ""));
      }
    }
    Arrays.sort(tries);
    int median = tries[TRIALS / 2];
    String seeds = median > SEEDS_MAX ? "more than " + SEEDS_MAX : Integer.toString(median);
    record(found.map(each -> each.found(each.seed(), each.caughtBy(), seeds)));
  }

  private static void record(Optional<PlantedDefect> found) throws IOException {
    PlantedDefect defect = found.orElseThrow(() -> new AssertionError("no seed breaks a rule"));
    System.out.printf(
        "%s: seed %d, %s, %s seeds%n",
        defect.name(), defect.seed(), defect.caughtBy(), defect.seeds());
    defect.write();
  }
}
