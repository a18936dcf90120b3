package io.quorate.simulator.commit.quorum;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.participant.VotingParticipant;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempt;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempted;
import io.quorate.simulator.commit.quorum.QuorumMessage.Deposed;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elect;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elected;
import java.util.List;

/// A participant of E3PC. In addition to what all do:
///
/// | state | input | leads to |
/// | --- | --- | --- |
/// | idle | Elect | aborted: it has not voted, so there was no commit |
/// | in doubt | Elect | in doubt; obeys that coordinator if its number is higher than the last |
/// | in doubt | Attempt | pre-committed or pre-aborted, unless it obeys a higher one |
public final class QuorumParticipant extends VotingParticipant {
  /// Counts while it is in doubt.
  private QuorumRecord position = QuorumRecord.voted(Election.NONE);

  /// @param records what the log holds of this transaction, in order
  public QuorumParticipant(NodeId self, CommitOptions options, List<LogRecord> records) {
    super(self, options);
    records.forEach(this::remember);
  }

  @Override
  protected void remember(LogRecord record) {
    if (record instanceof QuorumRecord changed) {
      position = changed;
    } else {
      super.remember(record);
    }
  }

  @Override
  protected void receive(NodeId from, CommitMessage message) {
    switch (message) {
      case Elect(var by) -> elect(from, by);
      case Attempt attempt -> attempt(from, attempt);
      default -> super.receive(from, message);
    }
  }

  @Override
  protected void prepared(NodeId coordinator) {
    position = QuorumRecord.voted(new Election(1, coordinator));
  }

  @Override
  protected void vote(NodeId coordinator, List<NodeId> participants, Vote vote) {
    effects.send(coordinator, new Voted(vote));
  }

  private void elect(NodeId from, Election by) {
    switch (state()) {
      case State.Idle _ -> {
        decide(CommitOutcome.ABORTED);
        report(from, by, ParticipantState.ABORTED, Election.NONE);
      }
      case State.InDoubt _ when position.lastElected().isAbove(by) ->
          effects.send(from, new Deposed(position.lastElected()));
      case State.InDoubt _ -> {
        if (by.isAbove(position.lastElected())) {
          move(position.elect(by));
        }
        report(from, by, position.state(), position.lastAttempt());
      }
      case State.Decided(var outcome) ->
          report(
              from,
              by,
              outcome == CommitOutcome.COMMITTED
                  ? ParticipantState.COMMITTED
                  : ParticipantState.ABORTED,
              Election.NONE);
      case State.Preparing _ -> {} // it votes soon, and is asked again
    }
  }

  private void report(NodeId to, Election by, ParticipantState state, Election lastAttempt) {
    effects.send(to, new Elected(by, state, lastAttempt));
  }

  private void attempt(NodeId from, Attempt attempt) {
    if (state() instanceof State.InDoubt) {
      if (position.lastElected().isAbove(attempt.by())) {
        effects.send(from, new Deposed(position.lastElected()));
      } else {
        if (!position.lastAttempt().equals(attempt.by())) {
          move(position.attempt(attempt.state(), attempt.by()));
        }
        effects.send(from, new Attempted(attempt.by()));
      }
    }
  }

  private void move(QuorumRecord next) {
    effects.force(next);
    awaitOutcome();
    position = next;
  }

  @Override
  public Status status() {
    return state() instanceof State.InDoubt
        ? new Status(position.state().toString(), true, false)
        : super.status();
  }
}
