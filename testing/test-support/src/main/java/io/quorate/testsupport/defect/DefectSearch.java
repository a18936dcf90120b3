package io.quorate.testsupport.defect;

import io.quorate.testsupport.Effort;
import io.quorate.testsupport.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Requires that a simulation finds a planted defect by its rule within [#CPU_LIMIT], and that the
/// same seed passes without the defect. The campaign tries fresh seeds. Other builds start at seed
/// 1, so that their results repeat.
///
/// `-Dquorate.defects.searches=N` goes on until N seeds have found the defect, to measure the mean.
final class DefectSearch {
  private static final Duration CPU_LIMIT = Duration.ofSeconds(20);
  private static final int SEARCHES = Integer.getInteger("quorate.defects.searches", 1);

  private final PlantedDefect defect;
  private final String variant;
  private final long firstSeed = Seeds.areFresh() ? Seeds.fresh() : Effort.firstSeed(1);
  private final Map<String, Integer> otherRules = new TreeMap<>();
  private final Map<String, String> examples = new TreeMap<>();
  private long seeds;
  private Duration cpu = Duration.ZERO;

  DefectSearch(PlantedDefect defect, String variant) {
    this.defect = defect;
    this.variant = variant;
  }

  String name() {
    return variant.isEmpty() ? defect.name() : defect.name() + " (" + variant + ")";
  }

  /// Returns a line with the seeds and the CPU time that the search has needed.
  ///
  /// @param folder for compiled classes
  String runOn(WorkerJvm worker, Path folder) throws IOException {
    Path classes = DefectCompiler.compile(defect, folder);
    long found = 0;
    try {
      worker.plant(defect, variant, classes);
      for (int i = 0; i < SEARCHES; i++) {
        found = nextSeedThatFindsIt(worker);
      }
    } catch (IOException e) {
      worker.close();
      throw new AssertionError(e.getMessage() + "; " + replay(firstSeed + seeds), e);
    } finally {
      if (worker.isAlive()) {
        worker.removeDefect();
      }
    }
    String withoutDefect = worker.run(found).failure();
    if (!withoutDefect.isEmpty()) {
      throw new AssertionError(
          "seed %d fails without the defect, too: %s; %s"
              .formatted(found, withoutDefect, replay(found)));
    }
    return String.format(
        Locale.ROOT,
        "%-52s %7.1f seeds %6.2f s of CPU  %s%s",
        name(),
        (double) seeds / SEARCHES,
        cpu.toMillis() / 1000.0 / SEARCHES,
        defect.caughtBy(),
        otherRules.isEmpty() ? "" : ", also " + otherRules);
  }

  private long nextSeedThatFindsIt(WorkerJvm worker) throws IOException {
    Duration limit = cpu.plus(CPU_LIMIT);
    while (cpu.compareTo(limit) < 0) {
      long seed = firstSeed + seeds;
      WorkerJvm.Run run = worker.run(seed);
      seeds++;
      cpu = cpu.plus(run.cpu());
      if (defect.isCaughtBy(run.failure())) {
        return seed;
      }
      if (!run.brokenRule().isEmpty()) {
        otherRules.merge(run.brokenRule(), 1, Integer::sum);
        examples.putIfAbsent(run.brokenRule(), "\nseed %d: %s".formatted(seed, run.failure()));
      }
    }
    throw new AssertionError(
        "%s: no seed breaks %s within %d s of CPU; %d seeds were run, and these rules were broken: %s; %s%s"
            .formatted(
                name(),
                defect.caughtBy(),
                CPU_LIMIT.toSeconds(),
                seeds,
                otherRules,
                replay(firstSeed),
                String.join("", examples.values())));
  }

  private String replay(long seed) {
    return "replay with -Dquorate.defects.only=%s -Dquorate.seed=%d".formatted(defect.name(), seed);
  }
}
