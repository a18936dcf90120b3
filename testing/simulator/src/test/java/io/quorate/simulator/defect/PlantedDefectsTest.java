package io.quorate.simulator.defect;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.defect.DefectTests;
import io.quorate.testsupport.defect.PlantedDefect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Shows that the simulator finds bugs: each planted defect is compiled into a copy of the product,
/// and a simulation of that copy must break a rule.
///
/// A quick build runs some, CI a sample, and the campaign all of them.
/// `docs/internals/planted-defects.md` has the commands that run single defects.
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

  private static final Path PAGE = Checkout.ROOT.resolve("docs/internals/planted-defects.md");
  private static final String TABLE_HEAD =
      """
      | defect | rule | under | found by |
      | --- | --- | --- | --- |
      """;

  @TempDir private Path folder;

  @TestFactory
  Stream<DynamicTest> the_simulator_finds_the_defect() {
    return DefectTests.of(new DefectRun(), SAMPLE, folder);
  }

  @Test
  void every_defect_applies_to_the_source() throws IOException {
    for (PlantedDefect defect : PlantedDefect.all()) {
      assertThat(defect.patchedSource()).isNotEmpty();
    }
  }

  @Test
  void every_defect_is_caught_by_a_named_rule() {
    assertThat(PlantedDefect.all())
        .extracting(PlantedDefect::caughtBy)
        .doesNotContain("InvariantViolation")
        .noneMatch(rule -> rule.matches("(?!Diverged)\\w*(Exception|Error).*"));
  }

  @Test
  void the_page_lists_all_defects() throws IOException {
    StringBuilder table = new StringBuilder(TABLE_HEAD);
    PlantedDefect.all().forEach(defect -> table.append(defect.row()));
    String page = Files.readString(PAGE);
    String prose = page.substring(0, page.indexOf(TABLE_HEAD));
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, prose + table);
    }
    assertThat(Files.readString(PAGE)).isEqualTo(prose + table);
  }
}
