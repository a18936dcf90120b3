package io.quorate.protocol.commit.decisionlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEffect.Emit;
import io.quorate.protocol.commit.CommitEffect.Send;
import io.quorate.protocol.commit.CommitEffect.Submit;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.Task;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.TwoPhaseMessage;
import io.quorate.protocol.commit.TwoPhaseMessage.Acknowledge;
import io.quorate.protocol.commit.TwoPhaseMessage.Decide;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionLogCoordinatorTest {
  private static final NodeId P1 = new NodeId(1);
  private static final NodeId P2 = new NodeId(2);
  private static final List<NodeId> BOTH = List.of(P1, P2);
  private static final TransactionId TRANSACTION = new TransactionId(new NodeId(0xc1), 1, 1);
  private static final Submit COMMIT =
      new Submit(new DecisionLogCommand.Decide(TRANSACTION, CommitOutcome.COMMITTED, BOTH));
  private static final Submit ABORT =
      new Submit(new DecisionLogCommand.Decide(TRANSACTION, CommitOutcome.ABORTED, BOTH));

  private final DecisionLogCoordinator coordinator =
      new DecisionLogCoordinator(
          TRANSACTION, new CommitOptions(Duration.ofSeconds(1), Duration.ofMillis(100)));

  @Test
  void no_commit_is_sent_before_the_decision_log_has_answered() {
    begin();
    deliver(P1, new Voted(Vote.YES));
    assertThat(deliver(P2, new Voted(Vote.YES))).contains(COMMIT).noneMatch(Send.class::isInstance);
    assertThat(told(CommitOutcome.COMMITTED))
        .contains(
            new Emit(new CommitEvent.Decided(CommitOutcome.COMMITTED)),
            new Send(P1, new Decide(CommitOutcome.COMMITTED)),
            new Send(P2, new Decide(CommitOutcome.COMMITTED)));
  }

  @Test
  void a_decision_without_an_answer_is_submitted_again() {
    allVoteYes();
    assertThat(step(new CommitInput.Expired()))
        .contains(COMMIT)
        .noneMatch(Send.class::isInstance)
        .noneMatch(Emit.class::isInstance);
  }

  @Test
  void a_coordinator_obeys_an_earlier_decision_in_the_log() {
    allVoteYes();
    assertThat(told(CommitOutcome.ABORTED))
        .contains(
            new Emit(new CommitEvent.Decided(CommitOutcome.ABORTED)),
            new Send(P1, new Decide(CommitOutcome.ABORTED)));
  }

  @Test
  void a_coordinator_that_takes_over_submits_an_abort_and_obeys_the_answer() {
    assertThat(step(new CommitInput.TakeOver(BOTH)))
        .contains(ABORT)
        .noneMatch(Send.class::isInstance);
    assertThat(told(CommitOutcome.COMMITTED))
        .contains(new Send(P2, new Decide(CommitOutcome.COMMITTED)));
  }

  @Test
  void the_owner_aborts_without_an_entry_before_it_has_submitted_a_commit() {
    begin();
    assertThat(deliver(P1, new Voted(Vote.NO)))
        .contains(new Send(P2, new Decide(CommitOutcome.ABORTED)))
        .noneMatch(Submit.class::isInstance);
    assertThat(deliver(P2, new Voted(Vote.YES))).isEmpty();
  }

  @Test
  void a_commit_is_completed_when_all_have_acknowledged() {
    allVoteYes();
    told(CommitOutcome.COMMITTED);
    assertThat(deliver(P1, new Acknowledge())).isEmpty();
    assertThat(deliver(P2, new Acknowledge()))
        .contains(new Submit(new DecisionLogCommand.Complete(TRANSACTION)));
    assertThat(step(new CommitInput.DecisionLogAnswered(new DecisionLogAnswer.Forgotten())))
        .contains(new Emit(new CommitEvent.Ended()));
  }

  /// The answer is lost, and another node has completed the commit.
  @Test
  void a_completed_transaction_was_committed() {
    allVoteYes();
    assertThat(step(new CommitInput.DecisionLogAnswered(new DecisionLogAnswer.Completed())))
        .contains(
            new Emit(new CommitEvent.Decided(CommitOutcome.COMMITTED)),
            new Emit(new CommitEvent.Ended()));
  }

  /// The epoch was closed, which aborts the transaction, and pruned, before the commit was
  /// submitted.
  @Test
  void a_pruned_transaction_is_not_taken_for_committed() {
    DecisionLog register = new DecisionLog();
    register.apply(new DecisionLogCommand.TakeEpoch(TRANSACTION.owner(), 0));
    register.apply(new DecisionLogCommand.Fence(TRANSACTION.owner(), TRANSACTION.epoch() + 1));
    register.apply(new DecisionLogCommand.Prune(TRANSACTION.owner(), TRANSACTION.epoch() + 1));
    allVoteYes();
    DecisionLogAnswer answer =
        register.apply(
            new DecisionLogCommand.Decide(TRANSACTION, CommitOutcome.COMMITTED, List.of(P1, P2)));
    assertThat(step(new CommitInput.DecisionLogAnswered(answer)))
        .contains(new Emit(new CommitEvent.OutcomeLost()), new Emit(new CommitEvent.Ended()))
        .noneMatch(CommitEffect.Send.class::isInstance);
    assertThat(deliver(P1, new TwoPhaseMessage.Inquire())).isEmpty();
  }

  private void begin() {
    step(
        new CommitInput.Begin(
            List.of(new Task(P1, Bytes.utf8("a")), new Task(P2, Bytes.utf8("b")))));
  }

  private void allVoteYes() {
    begin();
    deliver(P1, new Voted(Vote.YES));
    deliver(P2, new Voted(Vote.YES));
  }

  private List<CommitEffect> told(CommitOutcome outcome) {
    return step(new CommitInput.DecisionLogAnswered(new DecisionLogAnswer.Decided(outcome)));
  }

  private List<CommitEffect> deliver(NodeId from, TwoPhaseMessage message) {
    return step(new CommitInput.Deliver(from, message));
  }

  private List<CommitEffect> step(CommitInput input) {
    return coordinator.step(input);
  }
}
