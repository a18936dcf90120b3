package io.quorate.simulator.commit.participant;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitMessage;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.TwoPhaseMessage;
import io.quorate.protocol.commit.Vote;
import java.util.List;

/// What the participants of E3PC and Paxos Commit have in common. They vote once, and any
/// coordinator may then tell them the outcome. They force each change before they send a message
/// about it, and acknowledge the outcome when it is applied.
///
/// | state | input | leads to |
/// | --- | --- | --- |
/// | idle | a request to prepare | preparing, then in doubt: votes Yes; or aborted: votes No |
/// | in doubt | the outcome | committed, aborted |
/// | in doubt | timeout | in doubt, and reports that |
public abstract class VotingParticipant implements CommitProcess {
  protected sealed interface State {
    record Idle() implements State {}

    record Preparing(NodeId coordinator, List<NodeId> participants) implements State {}

    record InDoubt(List<NodeId> participants) implements State {}

    record Decided(CommitOutcome outcome) implements State {}
  }

  protected final NodeId self;
  protected final Effects effects = new Effects();
  private final CommitOptions options;
  private final Branch branch;
  private final Completion ending;
  private State state = new State.Idle();

  protected VotingParticipant(NodeId self, CommitOptions options) {
    this.self = self;
    this.options = options;
    this.branch = new Branch(effects, options);
    this.ending = new Completion(effects, new TwoPhaseMessage.Acknowledge());
  }

  /// Handles what only one protocol has.
  protected void receive(NodeId from, CommitMessage message) {
    throw new InvariantViolation(from + " sent the participant an unexpected message: " + message);
  }

  /// Sends the vote.
  protected abstract void vote(NodeId coordinator, List<NodeId> participants, Vote vote);

  /// It has just become prepared, or was when it crashed.
  protected abstract void prepared(NodeId coordinator);

  protected final State state() {
    return state;
  }

  /// Applies a record of the log. To be called for each, in order, before the first step.
  protected void remember(LogRecord record) {
    switch (record) {
      case LogRecord.Prepared prepared -> {
        branch.restore(prepared);
        prepared(prepared.coordinator());
        state = new State.InDoubt(prepared.participants());
      }
      case LogRecord.Decided(var outcome, _) -> state = new State.Decided(outcome);
      case LogRecord.Ended _ -> ending.restore();
      default -> throw new InvariantViolation("not a participant's record: " + record);
    }
  }

  @Override
  public final List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Deliver(var from, TwoPhaseMessage.Prepare prepare) -> prepare(from, prepare);
      case CommitInput.Deliver(var from, TwoPhaseMessage.Decide(var outcome)) ->
          decided(from, outcome);
      case CommitInput.Deliver(var from, var message) -> receive(from, message);
      case CommitInput.ResourceAnswered(var answer) -> progress(branch.answered(answer));
      case CommitInput.Expired _ when branch.isBusy() -> progress(branch.expired());
      case CommitInput.Expired _ -> timedOut();
      case CommitInput.Restarted _ -> restarted();
      default -> throw new IllegalArgumentException("not for a participant: " + input);
    }
    return effects.drain();
  }

  private void prepare(NodeId coordinator, TwoPhaseMessage.Prepare prepare) {
    switch (state) {
      case State.Idle _ -> {
        state = new State.Preparing(coordinator, prepare.participants());
        branch.prepare(prepare.work());
      }
      case State.Decided(var outcome) when outcome == CommitOutcome.ABORTED ->
          vote(coordinator, prepare.participants(), Vote.NO);
      case State.Preparing _, State.InDoubt _, State.Decided _ -> {} // a duplicate
    }
  }

  private void progress(Branch.Progress progress) {
    switch (progress) {
      case PREPARED -> {
        if (state instanceof State.Preparing(var coordinator, var participants)) {
          effects.force(
              new LogRecord.Prepared(coordinator, participants, branch.undo(), branch.redo()));
          vote(coordinator, participants, Vote.YES);
          prepared(coordinator);
          state = new State.InDoubt(participants);
          awaitOutcome();
        }
      }
      case REFUSED -> {
        if (state instanceof State.Preparing(var coordinator, var participants)) {
          decide(CommitOutcome.ABORTED);
          vote(coordinator, participants, Vote.NO);
        }
      }
      case FINISHED -> ending.complete();
      case NOTHING, CHECKED -> {}
    }
  }

  protected final void awaitOutcome() {
    effects.arm(options.timeout());
  }

  private void decided(NodeId from, CommitOutcome outcome) {
    if (state instanceof State.Decided(var known)) {
      InvariantViolation.unless(
          known == outcome, "%s ended with %s, but receives the decision %s", self, known, outcome);
    } else {
      InvariantViolation.unless(
          outcome == CommitOutcome.ABORTED || state instanceof State.InDoubt,
          "%s has not voted, but receives the decision %s",
          self,
          outcome);
    }
    ending.addRecipients(List.of(from));
    decide(outcome);
    ending.acknowledge();
  }

  protected final void decide(CommitOutcome outcome) {
    if (!(state instanceof State.Decided)) {
      effects.force(new LogRecord.Decided(outcome, List.of()));
      effects.emit(new CommitEvent.Decided(outcome));
      state = new State.Decided(outcome);
      progress(branch.finish(outcome));
    }
  }

  private void timedOut() {
    if (state instanceof State.InDoubt(var participants)) {
      effects.emit(new CommitEvent.InDoubt(participants));
      awaitOutcome();
    }
  }

  private void restarted() {
    branch.restoreUnknown();
    switch (state) {
      case State.InDoubt _ -> timedOut();
      case State.Decided(var outcome) -> {
        effects.emit(new CommitEvent.Decided(outcome));
        if (!ending.isComplete()) {
          progress(branch.finish(outcome));
        }
      }
      case State.Idle _, State.Preparing _ -> decide(CommitOutcome.ABORTED);
    }
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Preparing _ -> new Status("preparing", false, false);
      case State.InDoubt _ -> new Status("in doubt", true, false);
      case State.Decided(var outcome) -> new Status(outcome.toString(), false, ending.isComplete());
    };
  }
}
