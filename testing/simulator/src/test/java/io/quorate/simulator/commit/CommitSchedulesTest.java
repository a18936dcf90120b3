package io.quorate.simulator.commit;

import static io.quorate.simulator.commit.CommitProtocol.PAXOS;
import static io.quorate.simulator.commit.CommitProtocol.QUORUM;
import static io.quorate.simulator.commit.CommitProtocol.REGISTER;
import static io.quorate.simulator.commit.CommitProtocol.THREE_PHASE;
import static io.quorate.simulator.commit.CommitProtocol.TWO_PHASE;
import static io.quorate.simulator.commit.CommitScenarios.with;
import static io.quorate.simulator.commit.CommitVerdict.Kind.ABORTED;
import static io.quorate.simulator.commit.CommitVerdict.Kind.BLOCKED;
import static io.quorate.simulator.commit.CommitVerdict.Kind.COMMITTED;
import static io.quorate.simulator.commit.CommitVerdict.Kind.DAMAGED;
import static io.quorate.simulator.commit.CommitVerdict.Kind.INCONSISTENT;
import static io.quorate.simulator.commit.ScenarioVariants.withVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Known problematic schedules of atomic commit, with three participants. Faults are tied to steps,
/// which the diagram of a run shows.
class CommitSchedulesTest {
  private static final Duration FOR_GOOD = Duration.ZERO;
  private static final Duration FOR_A_WHILE = Duration.ofSeconds(2);

  // ---- S1: only the coordinator and one participant know the decision, and both crash

  @Test
  void two_phase_commit_blocks_the_remaining_processes() {
    CommitResult run = run(with(of(TWO_PHASE), crash("c1@7"), crash("1@7")));
    assertThat(run.verdict().kind()).isEqualTo(BLOCKED);
    assertThat(run.verdict().reasons()).containsExactly("[2, 3] in doubt");
  }

  @Test
  void two_phase_commit_continues_when_one_of_both_restarts() {
    CommitFault back = new CommitFault.Crash(moment("1@7"), FOR_A_WHILE);
    assertThat(kind(with(of(TWO_PHASE), crash("c1@7"), back))).isEqualTo(COMMITTED);
    CommitFault coordinatorBack = new CommitFault.Crash(moment("c1@7"), FOR_A_WHILE);
    assertThat(kind(with(of(TWO_PHASE), coordinatorBack, crash("1@7")))).isEqualTo(COMMITTED);
  }

  @ParameterizedTest
  @CsvSource({
    "THREE_PHASE, c1@10, 1@9",
    "QUORUM, c1@9, 1@9",
    "PAXOS, c1@6, 1@9",
    "REGISTER, c1@7, 1@7"
  })
  void in_the_other_protocols_the_remaining_processes_commit(
      CommitProtocol protocol, String coordinator, String participant) {
    assertThat(kind(with(of(protocol), crash(coordinator), crash(participant))))
        .isEqualTo(COMMITTED);
  }

  @ParameterizedTest
  @CsvSource({"TWO_PHASE, BLOCKED", "QUORUM, ABORTED", "PAXOS, COMMITTED", "REGISTER, ABORTED"})
  void a_coordinator_crashes_before_it_decides(CommitProtocol protocol, CommitVerdict.Kind kind) {
    assertThat(kind(with(of(protocol), crash("c1@4")))).isEqualTo(kind);
  }

  // ---- S2: a late No, and only its participant learns of the abort

  @Test
  void three_phase_commit_can_commit_after_an_abort() {
    CommitScenario late = withVote(of(THREE_PHASE), 1, PlannedVote.LATE_NO);
    CommitVerdict verdict = run(with(late, crash("c1@10"), crash("1@8"))).verdict();
    assertThat(verdict.kind()).isEqualTo(INCONSISTENT);
    assertThat(verdict.reasons()).contains("[c2, 2, 3] committed and [1, c1] aborted");
  }

  @ParameterizedTest
  @EnumSource(names = {"TWO_PHASE", "QUORUM", "PAXOS", "REGISTER"})
  void in_the_other_protocols_a_no_vote_aborts(CommitProtocol protocol) {
    CommitScenario scenario = withVote(of(protocol), 1, PlannedVote.LATE_NO);
    int steps = run(scenario).steps().getOrDefault(CommitProtocol.COORDINATOR, 0);
    for (int step = 1; step <= steps; step++) {
      for (int last = 3; last <= 6; last++) {
        assertThat(kind(with(scenario, crash("c1@" + step), crash("1@" + last))))
            .isIn(ABORTED, BLOCKED);
      }
    }
  }

  // ---- S3: a partition isolates a participant that has acknowledged

  @Test
  void three_phase_commit_is_inconsistent_in_a_partition() {
    CommitVerdict verdict = run(with(of(THREE_PHASE), cut("2@5", FOR_GOOD))).verdict();
    assertThat(verdict.kind()).isEqualTo(INCONSISTENT);
    assertThat(verdict.reasons()).contains("[2] committed and [c1, 1, 3] aborted");
  }

  @ParameterizedTest
  @EnumSource(names = {"QUORUM", "PAXOS", "REGISTER"})
  void in_the_safe_protocols_an_isolated_process_waits(CommitProtocol protocol) {
    int steps = run(of(protocol)).steps().getOrDefault(new NodeId(2), 0);
    for (int step = 1; step <= steps; step++) {
      CommitResult cutOff = run(with(of(protocol), cut("2@" + step, FOR_GOOD)));
      assertThat(cutOff.verdict().kind()).isNotEqualTo(INCONSISTENT);
      if (cutOff.verdict().kind() == BLOCKED) {
        assertThat(cutOff.verdict().reasons()).containsExactly("[2] in doubt");
      }
      assertThat(kind(with(of(protocol), cut("2@" + step, FOR_A_WHILE)))).isIn(COMMITTED, ABORTED);
    }
  }

  // ---- S4: a paused coordinator is replaced and continues

  @Test
  void the_decision_log_rejects_a_deposed_coordinator() {
    assertThat(kind(with(of(REGISTER), pause("c1@4")))).isEqualTo(ABORTED);
  }

  @Test
  void no_quorum_follows_a_deposed_coordinator() {
    assertThat(kind(with(of(QUORUM), pause("c1@4")))).isEqualTo(ABORTED);
  }

  @ParameterizedTest
  @EnumSource(names = {"TWO_PHASE", "QUORUM", "PAXOS", "REGISTER"})
  void a_coordinator_may_pause_at_any_step(CommitProtocol protocol) {
    int steps = run(of(protocol)).steps().getOrDefault(CommitProtocol.COORDINATOR, 0);
    for (int step = 1; step <= steps; step++) {
      assertThat(kind(with(of(protocol), pause("c1@" + step)))).isIn(COMMITTED, ABORTED);
    }
  }

  // ---- S5 to S9, S12: faulty resources

  @ParameterizedTest
  @EnumSource
  void work_held_by_a_dead_session_does_not_count_as_committed(CommitProtocol protocol) {
    assertThat(kind(withResource(protocol, ResourceKind.DEAD_SESSION))).isEqualTo(COMMITTED);
  }

  @ParameterizedTest
  @EnumSource
  void a_failed_commit_is_retried(CommitProtocol protocol) {
    assertThat(kind(withResource(protocol, ResourceKind.BACKEND_KILLED))).isEqualTo(COMMITTED);
  }

  @ParameterizedTest
  @EnumSource
  void a_read_only_participant_still_learns_the_outcome(CommitProtocol protocol) {
    assertThat(kind(withResource(protocol, ResourceKind.READ_ONLY_LEAK))).isEqualTo(COMMITTED);
  }

  @ParameterizedTest
  @EnumSource
  void the_outcome_of_a_commit_without_answer_is_inspected(CommitProtocol protocol) {
    CommitScenario alone =
        ScenarioVariants.withResource(CommitScenario.of(protocol, 1), 1, ResourceKind.REPLY_LOST);
    CommitResult run = CommitSimulation.runWithTrace(alone);
    assertThat(run.verdict().kind()).isEqualTo(COMMITTED);
    assertThat(run.diagram()).contains("calls its resource: inspect");
  }

  @ParameterizedTest
  @EnumSource
  void lost_prepared_work_is_reported_as_damage(CommitProtocol protocol) {
    CommitVerdict verdict = run(withResource(protocol, ResourceKind.FAILOVER)).verdict();
    assertThat(verdict.kind()).isEqualTo(DAMAGED);
    assertThat(verdict.reasons())
        .containsExactly("2: damage: cannot commit, the resource answered: nothing there");
  }

  @ParameterizedTest
  @EnumSource
  void refused_work_is_not_aborted(CommitProtocol protocol) {
    assertThat(kind(withResource(protocol, ResourceKind.FORBIDS_ABORT))).isEqualTo(ABORTED);
  }

  // ---- S10: a disk is lost

  /// a1 and a2 have chosen the commit while a3 was unreachable, and only participant 1 knows.
  private static final List<CommitFault> CHOSEN_BY_TWO =
      List.of(
          new CommitFault.Crash(moment("a3@1"), Duration.ofMillis(50)),
          crash("c1@6"),
          crash("1@9"),
          crash("a2@3"));

  @Test
  void without_an_acceptor_that_lost_its_disk_the_transaction_blocks() {
    CommitScenario scenario = of(PAXOS).withFaults(CHOSEN_BY_TWO);
    assertThat(kind(with(scenario, crash("a1@3")))).isEqualTo(BLOCKED);
  }

  @Test
  void an_acceptor_that_restarts_without_its_disk_can_undo_a_decision() {
    CommitScenario scenario = of(PAXOS).withFaults(CHOSEN_BY_TWO);
    CommitFault wipe = new CommitFault.Wipe(moment("a1@3"), Duration.ofMillis(100));
    assertThat(kind(with(scenario, wipe))).isEqualTo(INCONSISTENT);
  }

  // ---- helpers

  private static CommitScenario of(CommitProtocol protocol) {
    return CommitScenario.of(protocol, 3);
  }

  private static CommitScenario withResource(CommitProtocol protocol, ResourceKind kind) {
    return ScenarioVariants.withResource(of(protocol), 2, kind);
  }

  private static CommitResult run(CommitScenario scenario) {
    return CommitSimulation.run(scenario);
  }

  private static CommitVerdict.Kind kind(CommitScenario scenario) {
    return run(scenario).verdict().kind();
  }

  private static StepId moment(String text) {
    return StepId.parse(text);
  }

  private static CommitFault crash(String when) {
    return new CommitFault.Crash(moment(when), FOR_GOOD);
  }

  private static CommitFault cut(String when, Duration length) {
    return new CommitFault.Cut(moment(when), length);
  }

  private static CommitFault pause(String when) {
    return new CommitFault.Pause(moment(when), FOR_A_WHILE);
  }
}
