package io.quorate.protocol.commit.decisionlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Completed;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Decided;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.EpochTaken;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Fenced;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Forgotten;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Pruned;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer.Undecided;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand.Complete;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand.Decide;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand.Fence;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand.Prune;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand.TakeEpoch;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DecisionLogTest {
  private static final NodeId OWNER = new NodeId(0xc1);
  private static final NodeId OTHER = new NodeId(0xc2);
  private static final List<NodeId> PARTICIPANTS = List.of(new NodeId(1), new NodeId(2));
  private static final Decided COMMIT = new Decided(CommitOutcome.COMMITTED);
  private static final Decided ABORT = new Decided(CommitOutcome.ABORTED);

  private final DecisionLog register = new DecisionLog();

  @Test
  void the_first_decision_stands() {
    assertThat(commit(1, 1)).isEqualTo(COMMIT);
    assertThat(abort(1, 1)).isEqualTo(COMMIT);
    assertThat(abort(1, 2)).isEqualTo(ABORT);
    assertThat(commit(1, 2)).isEqualTo(ABORT);
    assertThat(register.read(transaction(1, 3))).isEqualTo(new Undecided());
  }

  @Test
  void a_decision_may_be_submitted_again() {
    assertThat(commit(1, 1)).isEqualTo(commit(1, 1));
    assertThat(register.unfinished()).containsOnlyKeys(transaction(1, 1));
  }

  @Test
  void only_one_of_two_processes_of_a_coordinator_gets_an_epoch() {
    assertThat(register.apply(new TakeEpoch(OWNER, 0))).isEqualTo(new EpochTaken(1));
    assertThat(register.apply(new TakeEpoch(OWNER, 0))).isEqualTo(new Fenced(1));
    assertThat(register.apply(new TakeEpoch(OWNER, 1))).isEqualTo(new EpochTaken(2));
    assertThat(register.apply(new TakeEpoch(OTHER, 0))).isEqualTo(new EpochTaken(1));
  }

  @Test
  void a_fence_closes_all_earlier_epochs_in_one_entry() {
    commit(1, 1);
    assertThat(register.apply(new Fence(OWNER, 2))).isEqualTo(new Fenced(2));
    assertThat(commit(1, 2)).isEqualTo(ABORT);
    assertThat(register.read(transaction(1, 3))).isEqualTo(ABORT);
    assertThat(register.read(transaction(1, 1))).isEqualTo(COMMIT);
    assertThat(commit(2, 1)).isEqualTo(COMMIT);
  }

  @Test
  void a_coordinator_that_starts_closes_its_earlier_epochs() {
    register.apply(new TakeEpoch(OWNER, 0));
    register.apply(new TakeEpoch(OWNER, 1));
    assertThat(commit(1, 1)).isEqualTo(ABORT);
    assertThat(commit(2, 1)).isEqualTo(COMMIT);
  }

  @Test
  void a_fence_never_moves_back_and_affects_only_its_owner() {
    register.apply(new Fence(OWNER, 3));
    assertThat(register.apply(new Fence(OWNER, 2))).isEqualTo(new Fenced(3));
    TransactionId others = new TransactionId(OTHER, 1, 1);
    assertThat(register.apply(new Decide(others, CommitOutcome.COMMITTED, PARTICIPANTS)))
        .isEqualTo(COMMIT);
  }

  /// A gets an unused epoch: a fence gives no epoch to its sender.
  @Test
  void after_a_fence_the_owner_gets_an_epoch_above_it() {
    register.apply(new TakeEpoch(OWNER, 0));
    register.apply(new Fence(OWNER, 2));
    assertThat(register.openEpoch(OWNER)).isEqualTo(2);
    assertThat(register.apply(new TakeEpoch(OWNER, 2))).isEqualTo(new EpochTaken(3));
  }

  @Test
  void a_completed_commit_is_neither_committed_again_nor_aborted() {
    commit(1, 1);
    assertThat(register.apply(new Complete(transaction(1, 1)))).isEqualTo(new Completed());
    assertThat(register.unfinished()).isEmpty();
    assertThat(abort(1, 1)).isEqualTo(new Completed());
    assertThat(commit(1, 1)).isEqualTo(new Completed());
  }

  @Test
  void a_transaction_that_was_not_committed_cannot_be_completed() {
    assertThat(register.apply(new Complete(transaction(1, 1)))).isEqualTo(new Undecided());
    abort(1, 2);
    assertThat(register.apply(new Complete(transaction(1, 2)))).isEqualTo(ABORT);
  }

  @Test
  void the_last_epoch_with_a_record_is_known_for_each_owner() {
    assertThat(register.lastEpochs()).isEmpty();
    commit(1, 7);
    abort(3, 1);
    abort(3, 2);
    register.apply(new Decide(new TransactionId(OTHER, 2, 1), CommitOutcome.ABORTED, List.of()));
    assertThat(register.lastEpochs()).isEqualTo(Map.of(OWNER, 3L, OTHER, 2L));
    register.apply(new Fence(OTHER, 3));
    assertThat(register.lastEpochs()).containsOnlyKeys(OWNER);
  }

  @Test
  void pruning_stops_before_open_epochs_and_uncompleted_commits() {
    commit(1, 1);
    commit(2, 1);
    register.apply(new Fence(OWNER, 4));
    assertThat(register.apply(new Prune(OWNER, 9))).isEqualTo(new Pruned(1));
    register.apply(new Complete(transaction(1, 1)));
    assertThat(register.apply(new Prune(OWNER, 9))).isEqualTo(new Pruned(2));
    assertThat(register.read(transaction(1, 1))).isEqualTo(new Forgotten());
    assertThat(register.read(transaction(2, 1))).isEqualTo(COMMIT);
    register.apply(new Complete(transaction(2, 1)));
    assertThat(register.apply(new Prune(OWNER, 9))).isEqualTo(new Pruned(4));
    assertThat(register.apply(new Prune(OWNER, 3))).isEqualTo(new Pruned(4));
  }

  private DecisionLogAnswer commit(long epoch, long sequence) {
    return register.apply(
        new Decide(transaction(epoch, sequence), CommitOutcome.COMMITTED, PARTICIPANTS));
  }

  private DecisionLogAnswer abort(long epoch, long sequence) {
    return register.apply(
        new Decide(transaction(epoch, sequence), CommitOutcome.ABORTED, PARTICIPANTS));
  }

  private static TransactionId transaction(long epoch, long sequence) {
    return new TransactionId(OWNER, epoch, sequence);
  }
}
