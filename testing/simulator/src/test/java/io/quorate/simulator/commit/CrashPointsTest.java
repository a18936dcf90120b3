package io.quorate.simulator.commit;

import static io.quorate.simulator.commit.ScenarioVariants.withVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs a transaction with three participants and a crash before every step of every process, and
/// before every pair of steps. The second step is one of the run after the first crash, so it may
/// hit a process that takes over, or the restarted one.
///
/// `-Dquorate.rewrite=true` writes the counts into `docs/internals/experiments.md`.
class CrashPointsTest {
  private static final Path PAGE = Checkout.ROOT.resolve("docs/internals/experiments.md");
  private static final boolean REWRITE = Boolean.getBoolean("quorate.rewrite");

  private static final Duration FOR_GOOD = Duration.ZERO;
  private static final Duration BACK = Duration.ofMillis(600);

  /// How often each result occurred.
  private static final class Count {
    private final Map<CommitVerdict.Kind, Integer> kinds = new EnumMap<>(CommitVerdict.Kind.class);

    void add(CommitResult run) {
      judge(run);
      kinds.merge(run.verdict().kind(), 1, Integer::sum);
    }

    int of(CommitVerdict.Kind kind) {
      return kinds.getOrDefault(kind, 0);
    }

    String row(String title) {
      return "| %s | %d | %d | %d | %d | %d |"
          .formatted(
              title,
              kinds.values().stream().mapToInt(Integer::intValue).sum(),
              of(CommitVerdict.Kind.COMMITTED),
              of(CommitVerdict.Kind.ABORTED),
              of(CommitVerdict.Kind.BLOCKED),
              of(CommitVerdict.Kind.INCONSISTENT));
    }
  }

  @ParameterizedTest
  @EnumSource
  void the_page_lists_the_result_of_every_crash_point(CommitProtocol protocol) throws IOException {
    List<String> rows = new ArrayList<>();
    CommitScenario yes = CommitScenario.of(protocol, 3);
    rows.addAll(rows(protocol.word() + " | all yes", yes));
    rows.addAll(rows(protocol.word() + " | late no", withVote(yes, 1, PlannedVote.LATE_NO)));
    String page = Files.readString(PAGE);
    List<String> written =
        page.lines()
            .filter(line -> line.matches("\\| " + protocol.word() + " \\| (all yes|late no) .*"))
            .toList();
    assertThat(written).as("lines of the table").isNotEmpty();
    if (REWRITE) {
      Files.writeString(
          PAGE, page.replace(String.join("\n", written) + "\n", String.join("\n", rows) + "\n"));
    } else {
      assertThat(written).isEqualTo(rows);
    }
  }

  private static List<String> rows(String title, CommitScenario scenario) {
    return List.of(
        one(scenario, FOR_GOOD).row(title + " | one, for good"),
        one(scenario, BACK).row(title + " | one, comes back"),
        two(scenario, FOR_GOOD).row(title + " | two, for good"),
        two(scenario, BACK).row(title + " | two, come back"));
  }

  @ParameterizedTest
  @EnumSource(names = "TWO_PHASE")
  void in_two_phase_commit_one_crash_may_block(CommitProtocol protocol) {
    assertThat(one(CommitScenario.of(protocol, 3), FOR_GOOD).of(CommitVerdict.Kind.BLOCKED))
        .isPositive();
  }

  @ParameterizedTest
  @EnumSource(names = "THREE_PHASE")
  void in_three_phase_commit_no_crash_blocks_and_two_may_make_it_inconsistent(
      CommitProtocol protocol) {
    Count count = two(CommitScenario.of(protocol, 3), FOR_GOOD);
    assertThat(count.of(CommitVerdict.Kind.BLOCKED)).isZero();
    assertThat(count.of(CommitVerdict.Kind.INCONSISTENT)).isPositive();
  }

  // ---- checks

  /// All protocols except three-phase commit are consistent, and all processes decide when all have
  /// restarted. The last three protocols block only without any coordinator, or without a majority
  /// of the nodes that hold the decision.
  private static void judge(CommitResult run) {
    CommitScenario scenario = run.scenario();
    CommitVerdict.Kind kind = run.verdict().kind();
    if (scenario.protocol() != CommitProtocol.THREE_PHASE) {
      assertThat(kind).as("%s", scenario.faults()).isNotEqualTo(CommitVerdict.Kind.INCONSISTENT);
    }
    if (kind == CommitVerdict.Kind.BLOCKED) {
      assertThat(scenario.faults()).allMatch(fault -> fault.length().equals(FOR_GOOD));
      if (scenario.protocol() != CommitProtocol.TWO_PHASE) {
        assertThat(victims(run))
            .satisfiesAnyOf(
                gone -> assertThat(gone).allMatch(CommitProtocol::isCoordinator),
                gone -> assertThat(gone).allMatch(id -> holdsDecision(scenario.protocol(), id)))
            .hasSize(2);
      }
    }
  }

  private static Set<NodeId> victims(CommitResult run) {
    Set<NodeId> victims = new LinkedHashSet<>();
    run.scenario().faults().forEach(fault -> victims.add(fault.when().process()));
    return victims;
  }

  private static boolean holdsDecision(CommitProtocol protocol, NodeId id) {
    return switch (protocol) {
      case QUORUM -> CommitProtocol.participants(3).contains(id);
      case PAXOS -> CommitProtocol.ACCEPTORS.contains(id);
      case TWO_PHASE, THREE_PHASE, REGISTER -> false;
    };
  }

  // ---- every crash

  private static Count one(CommitScenario scenario, Duration length) {
    Count count = new Count();
    crashes(CommitSimulation.run(scenario), length, count::add);
    return count;
  }

  private static Count two(CommitScenario scenario, Duration length) {
    Count count = new Count();
    crashes(CommitSimulation.run(scenario), length, first -> crashes(first, length, count::add));
    return count;
  }

  private static void crashes(CommitResult run, Duration length, Consumer<CommitResult> look) {
    CrashPoints.of(run).forEach(point -> look.accept(CrashPoints.crash(run, point, length)));
  }
}
