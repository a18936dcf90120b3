package io.quorate.simulator.commit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEffect.Emit;
import io.quorate.protocol.commit.CommitEffect.Force;
import io.quorate.protocol.commit.CommitEffect.Send;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.ResourceAnswer;
import io.quorate.protocol.commit.TwoPhaseMessage.Decide;
import io.quorate.protocol.commit.TwoPhaseMessage.Prepare;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempt;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempted;
import io.quorate.simulator.commit.quorum.QuorumMessage.Deposed;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elect;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The rules on which E3PC rests.
class QuorumTest {
  private static final CommitOptions OPTIONS =
      new CommitOptions(Duration.ofSeconds(1), Duration.ofMillis(100));
  private static final NodeId OWNER = new NodeId(0xc1);
  private static final NodeId NEXT = new NodeId(0xc2);
  private static final NodeId P1 = new NodeId(1);
  private static final NodeId P2 = new NodeId(2);
  private static final NodeId P3 = new NodeId(3);
  private static final List<NodeId> ALL = List.of(P1, P2, P3);
  private static final Election FIRST = new Election(1, OWNER);
  private static final Election SECOND = new Election(2, NEXT);
  private static final Election THIRD = new Election(3, OWNER);

  private final List<LogRecord> log = new ArrayList<>();

  private List<CommitEffect> step(CommitProcess process, CommitInput input) {
    List<CommitEffect> effects = process.step(input);
    for (CommitEffect effect : effects) {
      if (effect instanceof Force(var record)) {
        log.add(record);
      }
    }
    return effects;
  }

  @Nested
  class AParticipant {
    private CommitProcess participant = new QuorumParticipant(P1, OPTIONS, log);

    @Test
    void obeys_the_highest_election_number_only() {
      voteYes();
      deliver(NEXT, new Elect(SECOND));
      assertThat(deliver(OWNER, new Attempt(FIRST, ParticipantState.PRE_COMMITTED)))
          .containsExactly(new Send(OWNER, new Deposed(SECOND)));
      assertThat(deliver(OWNER, new Elect(FIRST)))
          .containsExactly(new Send(OWNER, new Deposed(SECOND)));
    }

    @Test
    void obeys_the_same_number_after_a_crash() {
      voteYes();
      deliver(NEXT, new Elect(SECOND));
      participant = new QuorumParticipant(P1, OPTIONS, log);
      step(participant, new CommitInput.Restarted());
      assertThat(deliver(OWNER, new Attempt(FIRST, ParticipantState.PRE_COMMITTED)))
          .containsExactly(new Send(OWNER, new Deposed(SECOND)));
    }

    @Test
    void makes_an_attempt_durable_before_it_is_counted_and_reports_it_ever_after() {
      voteYes();
      assertThat(deliver(OWNER, new Attempt(FIRST, ParticipantState.PRE_COMMITTED)))
          .containsSubsequence(
              new Force(new QuorumRecord(ParticipantState.PRE_COMMITTED, FIRST, FIRST)),
              new Send(OWNER, new Attempted(FIRST)));
      participant = new QuorumParticipant(P1, OPTIONS, log);
      step(participant, new CommitInput.Restarted());
      assertThat(deliver(NEXT, new Elect(SECOND)))
          .contains(new Send(NEXT, new Elected(SECOND, ParticipantState.PRE_COMMITTED, FIRST)));
    }

    @Test
    void never_votes_yes_if_another_coordinator_was_elected_before() {
      assertThat(deliver(NEXT, new Elect(SECOND)))
          .containsSubsequence(
              new Force(new LogRecord.Decided(CommitOutcome.ABORTED, List.of())),
              new Send(NEXT, new Elected(SECOND, ParticipantState.ABORTED, Election.NONE)));
      assertThat(deliver(OWNER, new Prepare(ALL, Bytes.utf8("work"))))
          .containsExactly(new Send(OWNER, new Voted(Vote.NO)));
    }

    private void voteYes() {
      deliver(OWNER, new Prepare(ALL, Bytes.utf8("work")));
      ResourceAnswer prepared = new ResourceAnswer.Prepared(Bytes.utf8("undo"), Bytes.utf8("redo"));
      step(participant, new CommitInput.ResourceAnswered(prepared));
    }

    private List<CommitEffect> deliver(NodeId from, CommitMessage message) {
      return step(participant, new CommitInput.Deliver(from, message));
    }
  }

  @Nested
  class ACoordinator {
    private CommitProcess coordinator = new QuorumCoordinator(NEXT, OPTIONS, log);

    @Test
    void makes_its_number_durable_first_and_never_uses_it_again() {
      assertThat(takeOver())
          .containsSubsequence(new Force(SECOND), new Send(P1, new Elect(SECOND)));
      coordinator = new QuorumCoordinator(NEXT, OPTIONS, log);
      assertThat(takeOver()).contains(new Send(P1, new Elect(new Election(3, NEXT))));
    }

    @Test
    void chooses_a_higher_number_after_a_refusal() {
      takeOver();
      deliver(P1, new Deposed(new Election(7, OWNER)));
      assertThat(step(coordinator, new CommitInput.Expired()))
          .contains(new Send(P1, new Elect(new Election(8, NEXT))));
    }

    @Test
    void repeats_the_latest_attempt_of_a_majority() {
      takeOver();
      deliver(P1, new Elected(SECOND, ParticipantState.WAITING, Election.NONE));
      deliver(P2, new Elected(SECOND, ParticipantState.PRE_COMMITTED, FIRST));
      assertThat(step(coordinator, new CommitInput.Expired()))
          .contains(new Send(P3, new Attempt(SECOND, ParticipantState.PRE_COMMITTED)));
    }

    @Test
    void prefers_a_later_pre_abort_to_an_earlier_pre_commit() {
      deliverTakeOverAbove(THIRD);
      Election by = new Election(4, NEXT);
      deliver(P1, new Elected(by, ParticipantState.PRE_COMMITTED, FIRST));
      deliver(P2, new Elected(by, ParticipantState.PRE_ABORTED, THIRD));
      assertThat(step(coordinator, new CommitInput.Expired()))
          .contains(new Send(P3, new Attempt(by, ParticipantState.PRE_ABORTED)));
    }

    @Test
    void waits_without_a_majority() {
      takeOver();
      deliver(P2, new Elected(SECOND, ParticipantState.PRE_COMMITTED, FIRST));
      assertThat(step(coordinator, new CommitInput.Expired()))
          .contains(new Emit(new CommitEvent.Blocked(List.of(P1, P3))));
    }

    @Test
    void decides_only_when_a_majority_has_followed() {
      takeOver();
      ALL.forEach(
          each -> deliver(each, new Elected(SECOND, ParticipantState.WAITING, Election.NONE)));
      assertThat(deliver(P1, new Attempted(SECOND))).isEmpty();
      assertThat(deliver(P1, new Attempted(SECOND))).isEmpty();
      assertThat(deliver(P2, new Attempted(FIRST))).isEmpty();
      assertThat(deliver(P2, new Attempted(SECOND)))
          .contains(
              new Emit(new CommitEvent.Decided(CommitOutcome.ABORTED)),
              new Send(P3, new Decide(CommitOutcome.ABORTED)));
    }

    @Test
    void sends_an_outcome_that_one_participant_knows_without_a_majority() {
      takeOver();
      assertThat(deliver(P1, new Elected(SECOND, ParticipantState.COMMITTED, Election.NONE)))
          .contains(new Send(P3, new Decide(CommitOutcome.COMMITTED)));
    }

    private List<CommitEffect> takeOver() {
      return step(coordinator, new CommitInput.TakeOver(ALL));
    }

    private void deliverTakeOverAbove(Election other) {
      takeOver();
      deliver(P1, new Deposed(other));
      step(coordinator, new CommitInput.Expired());
    }

    private List<CommitEffect> deliver(NodeId from, CommitMessage message) {
      return step(coordinator, new CommitInput.Deliver(from, message));
    }
  }
}
