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
import io.quorate.protocol.commit.Task;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.commit.TwoPhaseMessage;
import io.quorate.protocol.commit.TwoPhaseMessage.Acknowledge;
import io.quorate.protocol.commit.TwoPhaseMessage.Decide;
import io.quorate.protocol.commit.TwoPhaseMessage.InDoubt;
import io.quorate.protocol.commit.TwoPhaseMessage.Inquire;
import io.quorate.protocol.commit.TwoPhaseMessage.Prepare;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The coordinator of two-phase commit. It commits by one forced record. Without that record it has
/// aborted, or will.
///
/// Another process may take over, but must not decide. It asks the participants. If one of them
/// knows the outcome, or has not voted yet and can prevent a commit, it sends the outcome to all.
/// Otherwise it is blocked.
public final class TwoPhaseCoordinator implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    /// @param yes the participants that have voted Yes
    record Voting(List<NodeId> participants, Set<NodeId> yes) implements State {}

    /// @param waiting the participants that have not acknowledged the commit
    record Committing(Set<NodeId> waiting) implements State {}

    record Ended(CommitOutcome outcome) implements State {}

    /// Has taken over from another coordinator, and asks the participants.
    ///
    /// @param inDoubt the participants that have answered that they do not know the outcome
    record Asking(List<NodeId> participants, Set<NodeId> inDoubt) implements State {}
  }

  private final boolean owner;
  private final CommitOptions options;
  private final Effects effects = new Effects();
  private State state = new State.Idle();

  /// @param records what the log holds of this transaction, in order
  public TwoPhaseCoordinator(
      NodeId self, TransactionId transaction, CommitOptions options, List<LogRecord> records) {
    this.owner = transaction.owner().equals(self);
    this.options = options;
    records.forEach(this::remember);
  }

  private void remember(LogRecord record) {
    state =
        switch (record) {
          case LogRecord.Decided(_, var participants) ->
              new State.Committing(new TreeSet<>(participants));
          case LogRecord.Ended _ -> new State.Ended(CommitOutcome.COMMITTED);
          default -> throw new InvariantViolation("not a coordinator's record: " + record);
        };
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Begin begin -> begin(begin);
      case CommitInput.TakeOver(var participants) -> takeOver(participants);
      case CommitInput.Restarted _ -> restarted();
      case CommitInput.Deliver(var from, TwoPhaseMessage message) -> receive(from, message);
      case CommitInput.Expired _ -> expired();
      default -> throw new IllegalArgumentException("not for a coordinator: " + input);
    }
    return effects.drain();
  }

  private void begin(CommitInput.Begin begin) {
    state = new State.Voting(begin.participants(), new TreeSet<>());
    for (Task task : begin.tasks()) {
      effects.send(task.participant(), new Prepare(begin.participants(), task.work()));
    }
    effects.arm(options.timeout());
  }

  private void receive(NodeId from, TwoPhaseMessage message) {
    switch (message) {
      case Voted(var vote) -> voted(from, vote);
      case Acknowledge _ -> acknowledged(from);
      case Inquire _ -> inquired(from);
      case Decide(var outcome) -> learned(outcome);
      case InDoubt _ -> {
        if (state instanceof State.Asking asking) {
          asking.inDoubt().add(from);
        }
      }
      case Prepare _ ->
          throw new InvariantViolation(
              from + " sent the coordinator an unexpected message: " + message);
    }
  }

  private void voted(NodeId from, Vote vote) {
    if (state instanceof State.Voting(var participants, var yes)) {
      if (vote == Vote.NO) {
        abort(participants.stream().filter(each -> !each.equals(from)).toList());
      } else {
        yes.add(from);
        if (yes.containsAll(participants)) {
          commit(participants);
        }
      }
    }
  }

  private void commit(List<NodeId> participants) {
    effects.force(new LogRecord.Decided(CommitOutcome.COMMITTED, participants));
    effects.emit(new CommitEvent.Decided(CommitOutcome.COMMITTED));
    state = new State.Committing(new TreeSet<>(participants));
    sendCommit();
  }

  /// Needs no record and no acknowledgement: a participant that misses the message inquires.
  private void abort(List<NodeId> informed) {
    effects.emit(new CommitEvent.Decided(CommitOutcome.ABORTED));
    effects.send(informed, new Decide(CommitOutcome.ABORTED));
    ended(CommitOutcome.ABORTED);
  }

  private void sendCommit() {
    if (state instanceof State.Committing(var waiting)) {
      effects.send(waiting, new Decide(CommitOutcome.COMMITTED));
      effects.arm(options.retryInterval());
    }
  }

  private void acknowledged(NodeId from) {
    if (state instanceof State.Committing(var waiting)) {
      waiting.remove(from);
      if (waiting.isEmpty()) {
        if (owner) {
          effects.write(new LogRecord.Ended());
        }
        ended(CommitOutcome.COMMITTED);
      }
    }
  }

  private void ended(CommitOutcome outcome) {
    effects.disarm();
    effects.emit(new CommitEvent.Ended());
    state = new State.Ended(outcome);
  }

  private void inquired(NodeId from) {
    switch (state) {
      case State.Committing _ -> effects.send(from, new Decide(CommitOutcome.COMMITTED));
      case State.Ended(var outcome) -> effects.send(from, new Decide(outcome));
      case State.Idle _, State.Voting _, State.Asking _ -> {} // nothing is decided here
    }
  }

  private void expired() {
    switch (state) {
      case State.Voting(var participants, _) -> abort(participants);
      case State.Committing _ -> sendCommit();
      case State.Asking asking -> {
        effects.emit(
            new CommitEvent.Blocked(
                asking.participants().stream()
                    .filter(each -> !asking.inDoubt().contains(each))
                    .toList()));
        ask(asking.participants());
      }
      case State.Idle _, State.Ended _ -> {}
    }
  }

  /// Presumed abort: without a record the transaction was not committed, and never will be.
  private void restarted() {
    switch (state) {
      case State.Committing _ -> {
        effects.emit(new CommitEvent.Decided(CommitOutcome.COMMITTED));
        sendCommit();
      }
      case State.Ended(var outcome) -> effects.emit(new CommitEvent.Decided(outcome));
      case State.Idle _, State.Voting _, State.Asking _ -> {
        if (owner) {
          effects.emit(new CommitEvent.Decided(CommitOutcome.ABORTED));
          state = new State.Ended(CommitOutcome.ABORTED);
        }
      }
    }
  }

  // ---- taking over

  private void takeOver(List<NodeId> participants) {
    switch (state) {
      case State.Idle _ -> ask(participants);
      case State.Ended(var outcome) -> effects.send(participants, new Decide(outcome));
      case State.Voting _, State.Committing _, State.Asking _ -> {} // it is coordinating already
    }
  }

  private void ask(List<NodeId> participants) {
    state = new State.Asking(participants, new TreeSet<>());
    effects.send(participants, new Inquire());
    effects.arm(options.timeout());
  }

  private void learned(CommitOutcome outcome) {
    if (state instanceof State.Asking(var participants, _)) {
      effects.emit(new CommitEvent.Decided(outcome));
      if (outcome == CommitOutcome.COMMITTED) {
        state = new State.Committing(new TreeSet<>(participants));
        sendCommit();
      } else {
        effects.send(participants, new Decide(outcome));
        ended(outcome);
      }
    }
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Voting _ -> new Status("collects votes", false, false);
      case State.Committing _ -> new Status("commit", false, false);
      case State.Ended(var outcome) -> new Status(outcome.toString(), false, true);
      case State.Asking _ -> new Status("asks", false, false);
    };
  }
}
