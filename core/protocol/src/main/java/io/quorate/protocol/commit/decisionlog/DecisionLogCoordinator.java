package io.quorate.protocol.commit.decisionlog;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitEvent;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitOptions;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.Effects;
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

/// The coordinator of two-phase commit with a [DecisionLog]. It has no log of its own.
///
/// Only the owner of a transaction submits a commit. Before that it may abort without an entry in
/// the decision log: all others submit aborts, so the log can only answer abort. After that it has
/// to wait for the answer, however long that takes.
///
/// A coordinator that takes over submits an abort, and obeys the answer.
public final class DecisionLogCoordinator implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    record Voting(List<NodeId> participants, Set<NodeId> yes) implements State {}

    /// Waits for the decision log.
    record Deciding(List<NodeId> participants, CommitOutcome wanted) implements State {}

    /// @param waiting the participants that have not acknowledged the commit
    record Committing(Set<NodeId> waiting) implements State {}

    /// All participants have acknowledged the commit. Waits for the decision log.
    record Completing() implements State {}

    record Ended(CommitOutcome outcome) implements State {}

    /// The decision log had removed the transaction before it answered.
    record OutcomeLost() implements State {}
  }

  private final TransactionId transaction;
  private final CommitOptions options;
  private final Effects effects = new Effects();
  private State state = new State.Idle();

  public DecisionLogCoordinator(TransactionId transaction, CommitOptions options) {
    this.transaction = transaction;
    this.options = options;
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Begin begin -> begin(begin);
      case CommitInput.TakeOver(var participants) -> takeOver(participants);
      case CommitInput.Restarted _ -> {} // the decision log has the state
      case CommitInput.Deliver(var from, TwoPhaseMessage message) -> receive(from, message);
      case CommitInput.DecisionLogAnswered(var answer) -> answered(answer);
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
      case InDoubt _, Decide _ -> {} // the decision log has the outcome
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
          decide(participants, CommitOutcome.COMMITTED);
        }
      }
    }
  }

  private void decide(List<NodeId> participants, CommitOutcome wanted) {
    state = new State.Deciding(participants, wanted);
    effects.submit(new DecisionLogCommand.Decide(transaction, wanted, participants));
    effects.arm(options.retryInterval());
  }

  private void takeOver(List<NodeId> participants) {
    switch (state) {
      case State.Idle _ -> decide(participants, CommitOutcome.ABORTED);
      case State.Ended(var outcome) -> effects.send(participants, new Decide(outcome));
      case State.Voting _,
          State.Deciding _,
          State.Committing _,
          State.Completing _,
          State.OutcomeLost _ -> {}
    }
  }

  private void answered(DecisionLogAnswer answer) {
    switch (answer) {
      case DecisionLogAnswer.Decided(var outcome) -> {
        if (state instanceof State.Deciding(var participants, _)) {
          if (outcome == CommitOutcome.COMMITTED) {
            commit(participants);
          } else {
            abort(participants);
          }
        }
      }
      case DecisionLogAnswer.Completed _ -> {
        if (state instanceof State.Deciding) {
          effects.emit(new CommitEvent.Decided(CommitOutcome.COMMITTED));
        }
        if (state instanceof State.Completing || state instanceof State.Deciding) {
          ended(CommitOutcome.COMMITTED);
        }
      }
      case DecisionLogAnswer.Forgotten _ -> {
        if (state instanceof State.Completing) {
          ended(CommitOutcome.COMMITTED);
        } else if (state instanceof State.Deciding) {
          effects.emit(new CommitEvent.OutcomeLost());
          end(new State.OutcomeLost());
        }
      }
      case DecisionLogAnswer.Undecided _,
          DecisionLogAnswer.EpochTaken _,
          DecisionLogAnswer.Fenced _,
          DecisionLogAnswer.Pruned _ ->
          throw new InvariantViolation("not an answer to a decision: " + answer);
    }
  }

  private void commit(List<NodeId> participants) {
    effects.emit(new CommitEvent.Decided(CommitOutcome.COMMITTED));
    state = new State.Committing(new TreeSet<>(participants));
    sendCommit();
  }

  /// Needs no acknowledgement: a participant that misses the message learns the outcome by
  /// recovery.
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
        completeCommit();
      }
    }
  }

  private void completeCommit() {
    state = new State.Completing();
    effects.submit(new DecisionLogCommand.Complete(transaction));
    effects.arm(options.retryInterval());
  }

  private void ended(CommitOutcome outcome) {
    end(new State.Ended(outcome));
  }

  private void end(State last) {
    effects.disarm();
    effects.emit(new CommitEvent.Ended());
    state = last;
  }

  private void inquired(NodeId from) {
    switch (state) {
      case State.Committing _, State.Completing _ ->
          effects.send(from, new Decide(CommitOutcome.COMMITTED));
      case State.Ended(var outcome) -> effects.send(from, new Decide(outcome));
      case State.Idle _,
          State.Voting _,
          State.Deciding _,
          State.OutcomeLost _ -> {} // the outcome is not known here
    }
  }

  private void expired() {
    switch (state) {
      case State.Voting(var participants, _) -> abort(participants);
      case State.Deciding(var participants, var wanted) -> decide(participants, wanted);
      case State.Committing _ -> sendCommit();
      case State.Completing _ -> completeCommit();
      case State.Idle _, State.Ended _, State.OutcomeLost _ -> {}
    }
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Voting _ -> new Status("collects votes", false, false);
      case State.Deciding _ -> new Status("waits for the decision", false, false);
      case State.Committing _, State.Completing _ -> new Status("commit", false, false);
      case State.Ended(var outcome) -> new Status(outcome.toString(), false, true);
      case State.OutcomeLost _ -> new Status("unknown", false, true);
    };
  }
}
