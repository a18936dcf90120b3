package io.quorate.simulator.commit.threephase;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.participant.Branch;
import io.quorate.simulator.commit.participant.Completion;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.Acknowledge;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.CanCommit;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.CanCommitVote;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.Decide;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.ParticipantState;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.PreCommit;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.PreCommitVote;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.StateReport;
import io.quorate.simulator.commit.threephase.ThreePhaseMessage.StateRequest;
import java.util.List;

/// A participant of three-phase commit.
///
/// | state | input | leads to |
/// | --- | --- | --- |
/// | idle | CanCommit | checking, then waiting: votes Yes; or aborted: votes No |
/// | waiting | PreCommit | preparing, then pre-committed: forces undo and redo, acknowledges |
/// | preparing | it cannot be done | aborted: answers No |
/// | waiting | timeout | aborted |
/// | pre-committed | timeout | committed |
/// | any | DoCommit, Abort | committed, aborted; the first outcome stays |
public final class ThreePhaseParticipant implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    record Checking(NodeId coordinator, List<NodeId> participants, Bytes work) implements State {}

    record Waiting(List<NodeId> participants, Bytes work) implements State {}

    record Preparing(NodeId coordinator, List<NodeId> participants) implements State {}

    record PreCommitted() implements State {}

    record Decided(CommitOutcome outcome) implements State {}
  }

  private final CommitOptions options;
  private final Effects effects = new Effects();
  private final Branch branch;
  private final Completion ending = new Completion(effects, new Acknowledge());
  private State state = new State.Idle();

  /// @param records what the log holds of this transaction, in order
  public ThreePhaseParticipant(CommitOptions options, List<LogRecord> records) {
    this.options = options;
    this.branch = new Branch(effects, options);
    records.forEach(this::remember);
  }

  private void remember(LogRecord record) {
    switch (record) {
      case LogRecord.Prepared prepared -> {
        branch.restore(prepared);
        state = new State.PreCommitted();
      }
      case LogRecord.Decided(var outcome, _) -> state = new State.Decided(outcome);
      case LogRecord.Ended _ -> ending.restore();
      default -> throw new InvariantViolation("not a record of three-phase commit: " + record);
    }
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Deliver(var from, ThreePhaseMessage message) -> receive(from, message);
      case CommitInput.ResourceAnswered(var answer) -> progress(branch.answered(answer));
      case CommitInput.Expired _ when branch.isBusy() -> progress(branch.expired());
      case CommitInput.Expired _ -> timedOut();
      case CommitInput.Restarted _ -> restarted();
      default -> throw new IllegalArgumentException("not for a participant: " + input);
    }
    return effects.drain();
  }

  private void receive(NodeId from, ThreePhaseMessage message) {
    switch (message) {
      case CanCommit(var participants, var work) -> {
        if (state instanceof State.Idle) {
          state = new State.Checking(from, participants, work);
          branch.check(work);
        }
      }
      case PreCommit _ -> preCommit(from);
      case Decide(var outcome) -> {
        ending.addRecipients(List.of(from));
        decide(outcome);
        ending.acknowledge();
      }
      case StateRequest _ -> report(from);
      case CanCommitVote _, PreCommitVote _, Acknowledge _, StateReport _ ->
          throw new InvariantViolation(
              from + " sent the participant an unexpected message: " + message);
    }
  }

  private void preCommit(NodeId coordinator) {
    switch (state) {
      case State.Waiting(var participants, var work) -> {
        state = new State.Preparing(coordinator, participants);
        branch.prepare(work);
      }
      case State.Idle _ -> {
        decide(CommitOutcome.ABORTED); // after a crash it has no record of its Yes
        effects.send(coordinator, new PreCommitVote(Vote.NO));
      }
      case State.Decided(var outcome) when outcome == CommitOutcome.ABORTED ->
          effects.send(coordinator, new PreCommitVote(Vote.NO));
      case State.Checking _, State.Preparing _, State.PreCommitted _, State.Decided _ -> {}
    }
  }

  private void progress(Branch.Progress progress) {
    switch (progress) {
      case CHECKED -> {
        if (state instanceof State.Checking(var coordinator, var participants, var work)) {
          effects.send(coordinator, new CanCommitVote(Vote.YES));
          effects.arm(options.timeout());
          state = new State.Waiting(participants, work);
        }
      }
      case PREPARED -> {
        if (state instanceof State.Preparing(var coordinator, var participants)) {
          effects.force(
              new LogRecord.Prepared(coordinator, participants, branch.undo(), branch.redo()));
          effects.send(coordinator, new PreCommitVote(Vote.YES));
          effects.arm(options.timeout());
          state = new State.PreCommitted();
        }
      }
      case REFUSED -> {
        if (state instanceof State.Checking(var coordinator, _, _)) {
          effects.send(coordinator, new CanCommitVote(Vote.NO));
          decide(CommitOutcome.ABORTED);
        } else if (state instanceof State.Preparing(var coordinator, _)) {
          effects.send(coordinator, new PreCommitVote(Vote.NO));
          decide(CommitOutcome.ABORTED);
        }
      }
      case FINISHED -> ending.complete();
      case NOTHING -> {}
    }
  }

  private void timedOut() {
    switch (state) {
      case State.Waiting _ -> decide(CommitOutcome.ABORTED);
      case State.PreCommitted _ -> decide(CommitOutcome.COMMITTED);
      case State.Idle _, State.Checking _, State.Preparing _, State.Decided _ -> {}
    }
  }

  /// The first outcome is final, be it right or wrong.
  private void decide(CommitOutcome outcome) {
    if (!(state instanceof State.Decided)) {
      if (branch.isNotStarted()) {
        effects.write(new LogRecord.Decided(outcome, List.of()));
      } else {
        effects.force(new LogRecord.Decided(outcome, List.of()));
      }
      state = new State.Decided(outcome);
      effects.emit(new CommitEvent.Decided(outcome));
      progress(branch.finish(outcome));
    }
  }

  private void report(NodeId coordinator) {
    switch (state) {
      case State.Idle _ -> {
        decide(CommitOutcome.ABORTED);
        effects.send(coordinator, new StateReport(ParticipantState.ABORTED));
      }
      case State.Waiting _ -> effects.send(coordinator, new StateReport(ParticipantState.WAITING));
      case State.PreCommitted _ ->
          effects.send(coordinator, new StateReport(ParticipantState.PRE_COMMITTED));
      case State.Decided(var outcome) ->
          effects.send(
              coordinator,
              new StateReport(
                  outcome == CommitOutcome.COMMITTED
                      ? ParticipantState.COMMITTED
                      : ParticipantState.ABORTED));
      case State.Checking _, State.Preparing _ -> {} // the resource will answer first
    }
  }

  private void restarted() {
    branch.restoreUnknown();
    switch (state) {
      case State.PreCommitted _ -> effects.arm(options.timeout());
      case State.Decided(var outcome) -> {
        effects.emit(new CommitEvent.Decided(outcome));
        if (!ending.isComplete()) {
          progress(branch.finish(outcome));
        }
      }
      case State.Idle _, State.Checking _, State.Waiting _, State.Preparing _ ->
          decide(CommitOutcome.ABORTED);
    }
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Checking _ -> new Status("checking", false, false);
      case State.Waiting _ -> new Status("waiting", false, false);
      case State.Preparing _ -> new Status("preparing", false, false);
      case State.PreCommitted _ -> new Status("pre-committed", true, false);
      case State.Decided(var outcome) -> new Status(outcome.toString(), false, ending.isComplete());
    };
  }
}
