package io.quorate.simulator.commit.twophase;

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
import io.quorate.protocol.commit.TwoPhaseMessage;
import io.quorate.protocol.commit.TwoPhaseMessage.Acknowledge;
import io.quorate.protocol.commit.TwoPhaseMessage.Decide;
import io.quorate.protocol.commit.TwoPhaseMessage.InDoubt;
import io.quorate.protocol.commit.TwoPhaseMessage.Inquire;
import io.quorate.protocol.commit.TwoPhaseMessage.Prepare;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.participant.Branch;
import io.quorate.simulator.commit.participant.Completion;
import java.util.List;

/// A participant of two-phase commit, with or without a decision log.
///
/// | state | input | leads to |
/// | --- | --- | --- |
/// | idle | Prepare | preparing |
/// | preparing | the work is done | in doubt: forces undo and redo, votes Yes |
/// | preparing | it cannot be done | aborted: forces that, votes No |
/// | idle | Inquire | aborted: forces that, so that it never votes Yes |
/// | in doubt | Decide | committed (forced) or aborted; tells the resource |
/// | in doubt | timeout | in doubt: inquires at the coordinator and all other participants |
public final class TwoPhaseParticipant implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    record Preparing(NodeId coordinator, List<NodeId> participants) implements State {}

    record InDoubt(NodeId coordinator, List<NodeId> participants) implements State {}

    record Decided(CommitOutcome outcome) implements State {}
  }

  private final NodeId self;
  private final CommitOptions options;
  private final Effects effects = new Effects();
  private final Branch branch;
  private final Completion ending = new Completion(effects, new Acknowledge());
  private State state = new State.Idle();

  /// @param records what the log holds of this transaction, in order
  public TwoPhaseParticipant(NodeId self, CommitOptions options, List<LogRecord> records) {
    this.self = self;
    this.options = options;
    this.branch = new Branch(effects, options);
    records.forEach(this::remember);
  }

  private void remember(LogRecord record) {
    switch (record) {
      case LogRecord.Prepared prepared -> {
        branch.restore(prepared);
        state = new State.InDoubt(prepared.coordinator(), prepared.participants());
      }
      case LogRecord.Decided(var outcome, var concerned) -> {
        state = new State.Decided(outcome);
        ending.addRecipients(concerned);
      }
      case LogRecord.Ended _ -> ending.restore();
      default -> throw new InvariantViolation("not a record of two-phase commit: " + record);
    }
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Deliver(var from, TwoPhaseMessage message) -> receive(from, message);
      case CommitInput.ResourceAnswered(var answer) -> progress(branch.answered(answer));
      case CommitInput.Expired _ when branch.isBusy() -> progress(branch.expired());
      case CommitInput.Expired _ -> timedOut();
      case CommitInput.Restarted _ -> restarted();
      default -> throw new IllegalArgumentException("not for a participant: " + input);
    }
    return effects.drain();
  }

  private void receive(NodeId from, TwoPhaseMessage message) {
    switch (message) {
      case Prepare prepare -> prepare(from, prepare);
      case Decide(var outcome) -> decided(from, outcome);
      case Inquire _ -> inquired(from);
      case InDoubt _, Voted _, Acknowledge _ -> {} // these do not tell the outcome
    }
  }

  // ---- phase 1

  private void prepare(NodeId coordinator, Prepare prepare) {
    switch (state) {
      case State.Idle _ -> {
        state = new State.Preparing(coordinator, prepare.participants());
        branch.prepare(prepare.work());
      }
      case State.Decided(var outcome) when outcome == CommitOutcome.ABORTED ->
          effects.send(coordinator, new Voted(Vote.NO));
      case State.Preparing _, State.InDoubt _, State.Decided _ -> {} // a duplicate
    }
  }

  private void progress(Branch.Progress progress) {
    switch (progress) {
      case PREPARED -> {
        if (state instanceof State.Preparing(var coordinator, var participants)) {
          effects.force(
              new LogRecord.Prepared(coordinator, participants, branch.undo(), branch.redo()));
          effects.send(coordinator, new Voted(Vote.YES));
          effects.arm(options.timeout());
          state = new State.InDoubt(coordinator, participants);
        }
      }
      case REFUSED -> {
        if (state instanceof State.Preparing(var coordinator, _)) {
          refuse();
          effects.send(coordinator, new Voted(Vote.NO));
          conclude(CommitOutcome.ABORTED);
        }
      }
      case FINISHED -> ending.complete();
      case NOTHING, CHECKED -> {}
    }
  }

  /// Makes sure that it never votes Yes, even after a crash.
  private void refuse() {
    effects.force(new LogRecord.Decided(CommitOutcome.ABORTED, List.of()));
  }

  // ---- phase 2

  private void decided(NodeId from, CommitOutcome outcome) {
    switch (state) {
      case State.InDoubt(var coordinator, _) -> {
        if (outcome == CommitOutcome.COMMITTED) {
          ending.addRecipients(List.of(coordinator, from));
          effects.force(new LogRecord.Decided(outcome, ending.recipients()));
        } else {
          effects.write(new LogRecord.Decided(outcome, List.of()));
        }
        conclude(outcome);
      }
      case State.Decided(var known) -> {
        InvariantViolation.unless(
            known == outcome,
            "%s ended with %s, but receives the decision %s",
            self,
            known,
            outcome);
        if (outcome == CommitOutcome.COMMITTED) {
          ending.addRecipients(List.of(from));
          ending.acknowledge();
        }
      }
      case State.Preparing _, State.Idle _ -> {
        InvariantViolation.unless(
            outcome == CommitOutcome.ABORTED,
            "%s has not voted, but receives the decision %s",
            self,
            outcome);
        refuse();
        conclude(outcome);
      }
    }
  }

  private void conclude(CommitOutcome outcome) {
    state = new State.Decided(outcome);
    effects.emit(new CommitEvent.Decided(outcome));
    progress(branch.finish(outcome));
  }

  // ---- in doubt

  /// Cooperative termination: a participant answers with the outcome if it knows it. If it has not
  /// voted, it makes sure that the outcome is an abort by never voting Yes.
  private void inquired(NodeId from) {
    switch (state) {
      case State.Idle _ -> {
        refuse();
        effects.send(from, new Decide(CommitOutcome.ABORTED));
        conclude(CommitOutcome.ABORTED);
      }
      case State.InDoubt _ -> effects.send(from, new InDoubt());
      case State.Decided(var outcome) -> effects.send(from, new Decide(outcome));
      case State.Preparing _ -> {} // it votes soon; the other process asks again
    }
  }

  private void timedOut() {
    if (state instanceof State.InDoubt(var coordinator, var participants)) {
      effects.emit(new CommitEvent.InDoubt(participants));
      inquire(coordinator, participants);
    }
  }

  private void inquire(NodeId coordinator, List<NodeId> participants) {
    effects.send(coordinator, new Inquire());
    effects.send(others(participants), new Inquire());
    effects.arm(options.timeout());
  }

  private List<NodeId> others(List<NodeId> participants) {
    return participants.stream().filter(each -> !each.equals(self)).toList();
  }

  /// Continues from the log: applies the outcome, or inquires for it. Without a record it has not
  /// voted Yes and never will, so it aborts what the resource may hold.
  private void restarted() {
    branch.restoreUnknown();
    switch (state) {
      case State.InDoubt(var coordinator, var participants) -> inquire(coordinator, participants);
      case State.Decided(var outcome) -> {
        effects.emit(new CommitEvent.Decided(outcome));
        if (!ending.isComplete()) {
          progress(branch.finish(outcome));
        }
      }
      case State.Idle _, State.Preparing _ -> {
        refuse();
        conclude(CommitOutcome.ABORTED);
      }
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
