package io.quorate.simulator.commit.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.ResourceAnswer;
import io.quorate.protocol.commit.ResourceAnswer.WorkState;
import io.quorate.protocol.commit.ResourceCall;
import io.quorate.simulator.commit.participant.Branch.Progress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Which answers of a resource prove an outcome.
class BranchTest {
  private static final Bytes WORK = Bytes.utf8("work");
  private static final Bytes UNDO = Bytes.utf8("undo");
  private static final Bytes REDO = Bytes.utf8("redo");

  private final Effects effects = new Effects();
  private final Branch branch =
      new Branch(effects, new CommitOptions(Duration.ofSeconds(1), Duration.ofMillis(100)));

  @Test
  void prepared_work_is_ended_with_its_undo_and_redo_records() {
    prepare();
    assertThat(branch.undo()).isEqualTo(UNDO);
    branch.finish(CommitOutcome.COMMITTED);
    assertThat(calls()).containsExactly(new ResourceCall.Commit(REDO));
    assertThat(branch.answered(new ResourceAnswer.Done())).isEqualTo(Progress.FINISHED);
  }

  @Test
  void a_restart_restores_the_undo_and_redo_records() {
    branch.restore(new LogRecord.Prepared(new NodeId(1), List.of(), UNDO, REDO));
    branch.finish(CommitOutcome.ABORTED);
    assertThat(calls()).containsExactly(new ResourceCall.Abort(UNDO));
  }

  @Test
  void an_error_proves_no_outcome() {
    prepare();
    branch.finish(CommitOutcome.COMMITTED);
    calls();
    assertThat(branch.answered(new ResourceAnswer.Failed("NOTA"))).isEqualTo(Progress.NOTHING);
    assertThat(calls()).containsExactly(new ResourceCall.Inspect());
  }

  @Test
  void a_timeout_proves_no_outcome() {
    prepare();
    branch.finish(CommitOutcome.ABORTED);
    calls();
    assertThat(branch.expired()).isEqualTo(Progress.NOTHING);
    assertThat(calls()).containsExactly(new ResourceCall.Inspect());
  }

  @Test
  void work_that_is_still_prepared_is_ended_again_after_its_session_is_killed() {
    prepare();
    branch.finish(CommitOutcome.COMMITTED);
    calls();
    branch.answered(new ResourceAnswer.Inspected(WorkState.PREPARED));
    assertThat(calls())
        .containsExactly(new ResourceCall.KillSession(), new ResourceCall.Commit(REDO));
  }

  @ParameterizedTest
  @CsvSource({"COMMITTED, COMMITTED", "ABORTED, ABORTED", "ABORTED, ABSENT"})
  void evidence_of_the_wanted_outcome_finishes_the_branch(CommitOutcome wanted, WorkState seen) {
    prepare();
    branch.finish(wanted);
    assertThat(branch.answered(new ResourceAnswer.Inspected(seen))).isEqualTo(Progress.FINISHED);
  }

  @ParameterizedTest
  @CsvSource({"COMMITTED, ABORTED", "COMMITTED, ABSENT", "ABORTED, COMMITTED"})
  void evidence_of_the_other_outcome_is_a_heuristic_outcome(CommitOutcome wanted, WorkState seen) {
    prepare();
    branch.finish(wanted);
    effects.drain();
    assertThat(branch.answered(new ResourceAnswer.Inspected(seen))).isEqualTo(Progress.NOTHING);
    assertThat(effects.drain())
        .contains(new CommitEffect.Emit(new CommitEvent.HeuristicOutcome(wanted, seen)));
    assertThat(branch.finish(wanted)).isEqualTo(Progress.NOTHING);
  }

  @Test
  void a_read_only_resource_is_told_the_outcome() {
    branch.prepare(WORK);
    assertThat(branch.answered(new ResourceAnswer.ReadOnly())).isEqualTo(Progress.PREPARED);
    calls();
    branch.finish(CommitOutcome.COMMITTED);
    assertThat(calls()).hasSize(1);
  }

  @Test
  void refused_work_is_not_aborted_again() {
    branch.prepare(WORK);
    assertThat(branch.answered(new ResourceAnswer.Refused())).isEqualTo(Progress.REFUSED);
    calls();
    assertThat(branch.finish(CommitOutcome.ABORTED)).isEqualTo(Progress.FINISHED);
    assertThat(calls()).isEmpty();
  }

  @Test
  void a_prepare_without_an_answer_is_a_no_and_is_inspected() {
    branch.prepare(WORK);
    calls();
    assertThat(branch.expired()).isEqualTo(Progress.REFUSED);
    assertThat(branch.finish(CommitOutcome.ABORTED)).isEqualTo(Progress.NOTHING);
    assertThat(calls()).containsExactly(new ResourceCall.Inspect());
    branch.answered(new ResourceAnswer.Inspected(WorkState.PREPARED));
    assertThat(calls())
        .containsExactly(new ResourceCall.KillSession(), new ResourceCall.Abort(Bytes.EMPTY));
  }

  @Test
  void work_without_a_log_record_is_inspected_after_a_restart() {
    branch.restoreUnknown();
    branch.finish(CommitOutcome.ABORTED);
    assertThat(calls()).containsExactly(new ResourceCall.Inspect());
  }

  @ParameterizedTest
  @EnumSource
  void an_outcome_without_work_needs_no_resource(CommitOutcome outcome) {
    assertThat(branch.finish(outcome)).isEqualTo(Progress.FINISHED);
    assertThat(calls()).isEmpty();
  }

  private void prepare() {
    branch.prepare(WORK);
    assertThat(branch.answered(new ResourceAnswer.Prepared(UNDO, REDO)))
        .isEqualTo(Progress.PREPARED);
    calls();
  }

  private List<ResourceCall> calls() {
    return effects.drain().stream()
        .filter(CommitEffect.Call.class::isInstance)
        .map(effect -> ((CommitEffect.Call) effect).call())
        .toList();
  }
}
