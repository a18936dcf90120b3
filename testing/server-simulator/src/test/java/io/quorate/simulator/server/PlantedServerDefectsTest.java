package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The planted defects that need whole servers. Every build checks that they fit the code. The
/// campaign also checks that they are found (`docs/planted-defects.md`).
class PlantedServerDefectsTest {
  private static final Path ROOT = Checkout.ROOT;
  private static final List<String> ONLY =
      List.of(System.getProperty("quorate.defects.only", "").split(","));
  private static final boolean RESEED = Boolean.getBoolean("quorate.rewrite");
  private static final int SEEDS_MAX = 1000;
  private static final int SEEDS_TRIED = 5;

  @TempDir private Path folder;

  static List<Path> defects() throws IOException {
    try (Stream<Path> files =
        Files.list(ROOT.resolve("testing/simulator/src/test/resources/defects"))) {
      return files.filter(file -> read(file).contains("\nworld: servers ")).sorted().toList();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("defects")
  void the_defect_applies_to_the_source(Path defect) throws IOException {
    assertThat(DefectiveServers.planted(ROOT, defect)).isNotEmpty();
  }

  @ParameterizedTest
  @MethodSource("defects")
  @CampaignTest
  void the_simulator_finds_the_defect(Path defect) throws Exception {
    String name = defect.getFileName().toString().replace(".txt", "");
    assumeTrue(ONLY.equals(List.of("")) || ONLY.contains(name));
    long seed = Long.parseLong(DefectiveServers.fact("seed", read(defect)));
    String expected = DefectiveServers.fact("caught by", read(defect));
    try (DefectiveServers servers = DefectiveServers.with(ROOT, defect, folder)) {
      List<String> brokenRules = new ArrayList<>();
      for (int i = 0; i < SEEDS_TRIED && !brokenRules.contains(expected); i++) {
        brokenRules.add(servers.brokenRule(seed + i));
      }
      if (RESEED && !brokenRules.contains(expected)) {
        reseed(defect, servers);
      } else {
        assertThat(brokenRules).contains(expected);
      }
    }
  }

  /// Records the first seed that breaks any rule, and how many it took.
  private static void reseed(Path defect, DefectiveServers servers) throws Exception {
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      String rule = servers.brokenRule(seed);
      if (!rule.isEmpty()) {
        Files.writeString(
            defect,
            read(defect)
                .replaceFirst("\nseed: .*", "\nseed: " + seed)
                .replaceFirst("\ncaught by: .*", "\ncaught by: " + rule)
                .replaceFirst("\nseeds: .*", "\nseeds: " + seed));
        return;
      }
    }
    throw new AssertionError("no seed up to %d breaks a rule".formatted(SEEDS_MAX));
  }
}
