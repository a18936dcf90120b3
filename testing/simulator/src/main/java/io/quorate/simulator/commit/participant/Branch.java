package io.quorate.simulator.commit.participant;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.ResourceAnswer;
import io.quorate.protocol.commit.ResourceAnswer.WorkState;
import io.quorate.protocol.commit.ResourceCall;
import java.time.Duration;

/// A transaction branch (XA): a participant's part of a transaction, at a resource whose answers
/// may be lost or wrong.
///
/// Work counts as committed or aborted only if the resource has confirmed the request, or if an
/// inspection gives evidence. An error, an unknown id or a timeout proves nothing: the branch
/// inspects the resource and repeats the request until it has an answer. If the resource has ended
/// the work with another outcome, the branch reports [CommitEvent.HeuristicOutcome] and stops.
///
/// While a call is open the branch uses the process's timer.
public final class Branch {
  /// The result of an answer or a timeout.
  public enum Progress {
    NOTHING,
    /// The resource could prepare the work.
    CHECKED,
    PREPARED,
    /// The work cannot be done, or it is unknown whether it was. The vote is No, and [#finish]
    /// aborts what may be left.
    REFUSED,
    /// The resource has applied the outcome.
    FINISHED
  }

  private enum State {
    NOT_STARTED,
    CHECKING,
    PREPARING,
    PREPARED,
    /// A prepare has failed and may have left prepared work behind.
    UNKNOWN,
    COMMITTING,
    ABORTING,
    FINISHED,
    HEURISTIC
  }

  private final Effects effects;
  private final Duration retry;
  private State state = State.NOT_STARTED;
  private Bytes undo = Bytes.EMPTY;
  private Bytes redo = Bytes.EMPTY;

  public Branch(Effects effects, CommitOptions options) {
    this.effects = effects;
    this.retry = options.retryInterval();
  }

  /// Whether a call is open, which uses the timer.
  public boolean isBusy() {
    return switch (state) {
      case CHECKING, PREPARING, COMMITTING, ABORTING -> true;
      case NOT_STARTED, PREPARED, UNKNOWN, FINISHED, HEURISTIC -> false;
    };
  }

  /// Whether the resource was not asked to prepare.
  public boolean isNotStarted() {
    return state == State.NOT_STARTED || state == State.CHECKING;
  }

  public Bytes undo() {
    return undo;
  }

  public Bytes redo() {
    return redo;
  }

  public void check(Bytes work) {
    call(State.CHECKING, new ResourceCall.Check(work));
  }

  public void prepare(Bytes work) {
    call(State.PREPARING, new ResourceCall.Prepare(work));
  }

  /// Restores a branch that was prepared, according to the log.
  public void restore(LogRecord.Prepared prepared) {
    undo = prepared.undo();
    redo = prepared.redo();
    state = State.PREPARED;
  }

  /// Restores a branch of which the log has no record. The resource may have prepared it all the
  /// same.
  public void restoreUnknown() {
    if (state == State.NOT_STARTED) {
      state = State.UNKNOWN;
    }
  }

  /// Applies the outcome. If nothing was prepared, an abort is finished at once.
  public Progress finish(CommitOutcome outcome) {
    return switch (state) {
      case NOT_STARTED, CHECKING -> finished();
      case PREPARED -> {
        end(outcome);
        yield Progress.NOTHING;
      }
      case PREPARING, UNKNOWN -> {
        call(
            outcome == CommitOutcome.COMMITTED ? State.COMMITTING : State.ABORTING,
            new ResourceCall.Inspect());
        yield Progress.NOTHING;
      }
      case COMMITTING, ABORTING, HEURISTIC -> Progress.NOTHING;
      case FINISHED -> Progress.FINISHED;
    };
  }

  private void end(CommitOutcome outcome) {
    switch (outcome) {
      case COMMITTED -> call(State.COMMITTING, new ResourceCall.Commit(redo));
      case ABORTED -> call(State.ABORTING, new ResourceCall.Abort(undo));
    }
  }

  private void call(State next, ResourceCall call) {
    state = next;
    effects.call(call);
    effects.arm(retry);
  }

  public Progress answered(ResourceAnswer answer) {
    return switch (state) {
      case CHECKING -> checked(answer);
      case PREPARING -> prepared(answer);
      case COMMITTING -> ending(CommitOutcome.COMMITTED, answer);
      case ABORTING -> ending(CommitOutcome.ABORTED, answer);
      case NOT_STARTED, PREPARED, UNKNOWN, FINISHED, HEURISTIC -> Progress.NOTHING;
    };
  }

  /// The answer is lost or late.
  public Progress expired() {
    return switch (state) {
      case CHECKING -> checked(new ResourceAnswer.Failed("silence"));
      case PREPARING -> prepared(new ResourceAnswer.Failed("silence"));
      case COMMITTING, ABORTING -> {
        call(state, new ResourceCall.Inspect());
        yield Progress.NOTHING;
      }
      case NOT_STARTED, PREPARED, UNKNOWN, FINISHED, HEURISTIC -> Progress.NOTHING;
    };
  }

  private Progress checked(ResourceAnswer answer) {
    effects.disarm();
    state = State.NOT_STARTED;
    return answer instanceof ResourceAnswer.CanPrepare ? Progress.CHECKED : Progress.REFUSED;
  }

  private Progress prepared(ResourceAnswer answer) {
    effects.disarm();
    return switch (answer) {
      case ResourceAnswer.Prepared(var undoing, var redoing) -> {
        undo = undoing;
        redo = redoing;
        state = State.PREPARED;
        yield Progress.PREPARED;
      }
      case ResourceAnswer.ReadOnly _ -> {
        state = State.PREPARED;
        yield Progress.PREPARED;
      }
      case ResourceAnswer.Refused _ -> {
        state = State.FINISHED;
        yield Progress.REFUSED;
      }
      case ResourceAnswer.CanPrepare _,
          ResourceAnswer.Done _,
          ResourceAnswer.Failed _,
          ResourceAnswer.Inspected _ -> {
        state = State.UNKNOWN;
        yield Progress.REFUSED;
      }
    };
  }

  private Progress ending(CommitOutcome outcome, ResourceAnswer answer) {
    return switch (answer) {
      case ResourceAnswer.Done _ -> finished();
      case ResourceAnswer.Inspected(var sight) -> seen(outcome, sight);
      case ResourceAnswer.Failed _ -> {
        call(state, new ResourceCall.Inspect());
        yield Progress.NOTHING;
      }
      case ResourceAnswer.CanPrepare _,
          ResourceAnswer.Prepared _,
          ResourceAnswer.ReadOnly _,
          ResourceAnswer.Refused _ ->
          Progress.NOTHING; // to an earlier call
    };
  }

  private Progress seen(CommitOutcome outcome, WorkState sight) {
    return switch (sight) {
      case PREPARED -> {
        effects.call(new ResourceCall.KillSession());
        end(outcome);
        yield Progress.NOTHING;
      }
      case COMMITTED ->
          outcome == CommitOutcome.COMMITTED ? finished() : heuristicOutcome(outcome, sight);
      case ABORTED, ABSENT ->
          outcome == CommitOutcome.ABORTED ? finished() : heuristicOutcome(outcome, sight);
    };
  }

  private Progress finished() {
    effects.disarm();
    state = State.FINISHED;
    return Progress.FINISHED;
  }

  private Progress heuristicOutcome(CommitOutcome wanted, WorkState seen) {
    effects.disarm();
    state = State.HEURISTIC;
    effects.emit(new CommitEvent.HeuristicOutcome(wanted, seen));
    return Progress.NOTHING;
  }
}
