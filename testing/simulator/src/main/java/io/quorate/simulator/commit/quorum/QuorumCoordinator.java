package io.quorate.simulator.commit.quorum;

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
import io.quorate.protocol.commit.Task;
import io.quorate.protocol.commit.TwoPhaseMessage.Acknowledge;
import io.quorate.protocol.commit.TwoPhaseMessage.Decide;
import io.quorate.protocol.commit.TwoPhaseMessage.Prepare;
import io.quorate.protocol.commit.TwoPhaseMessage.Voted;
import io.quorate.protocol.commit.Vote;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempt;
import io.quorate.simulator.commit.quorum.QuorumMessage.Attempted;
import io.quorate.simulator.commit.quorum.QuorumMessage.Deposed;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elect;
import io.quorate.simulator.commit.quorum.QuorumMessage.Elected;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The coordinator of E3PC, the owner or another. It logs its election numbers, but not its
/// decision, which any majority of the participants can tell.
public final class QuorumCoordinator implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    record Voting(List<NodeId> participants, Set<NodeId> yes) implements State {}

    /// Collects the participants' states, under a new election number.
    record Electing(List<NodeId> participants, Election by, Map<NodeId, Elected> reports)
        implements State {}

    /// Has asked to pre-commit or to pre-abort.
    record Attempting(List<NodeId> participants, Attempt attempt, Set<NodeId> done)
        implements State {}

    /// @param waiting the participants that have not applied the outcome
    record Deciding(CommitOutcome outcome, Set<NodeId> waiting) implements State {}

    record Ended(CommitOutcome outcome) implements State {}
  }

  private final NodeId self;
  private final CommitOptions options;
  private final Effects effects = new Effects();
  private State state = new State.Idle();

  /// The highest election number that it knows.
  private long highest = 1;

  /// @param records what the log holds of this transaction, in order
  public QuorumCoordinator(NodeId self, CommitOptions options, List<LogRecord> records) {
    this.self = self;
    this.options = options;
    records.forEach(this::remember);
  }

  private void remember(LogRecord record) {
    if (record instanceof Election(var number, _)) {
      highest = number;
    }
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Begin begin -> begin(begin);
      case CommitInput.TakeOver(var participants) -> takeOver(participants);
      case CommitInput.Restarted _ -> {}
      case CommitInput.Deliver(var from, var message) -> receive(from, message);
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

  private void receive(NodeId from, CommitMessage message) {
    switch (message) {
      case Voted(var vote) -> voted(from, vote);
      case Elected report -> elected(from, report);
      case Attempted(var by) -> attempted(from, by);
      case Deposed(var by) -> highest = Math.max(highest, by.number());
      case Acknowledge _ -> acknowledged(from);
      default ->
          throw new InvariantViolation(
              from + " sent the coordinator an unexpected message: " + message);
    }
  }

  /// Aborts after a No or a timeout. No participant can be pre-committed, since this coordinator
  /// has not asked for that.
  private void voted(NodeId from, Vote vote) {
    if (state instanceof State.Voting(var participants, var yes)) {
      if (vote == Vote.NO) {
        decide(CommitOutcome.ABORTED, participants);
      } else {
        yes.add(from);
        if (yes.containsAll(participants)) {
          attempt(participants, new Election(1, self), ParticipantState.PRE_COMMITTED);
        }
      }
    }
  }

  private void attempt(List<NodeId> participants, Election by, ParticipantState next) {
    Attempt attempt = new Attempt(by, next);
    state = new State.Attempting(participants, attempt, new TreeSet<>());
    effects.send(participants, attempt);
    effects.armAbout(options.timeout());
  }

  private void attempted(NodeId from, Election by) {
    if (state instanceof State.Attempting(var participants, var attempt, var done)
        && attempt.by().equals(by)) {
      done.add(from);
      if (isQuorum(done, participants)) {
        decide(
            attempt.state() == ParticipantState.PRE_COMMITTED
                ? CommitOutcome.COMMITTED
                : CommitOutcome.ABORTED,
            participants);
      }
    }
  }

  private static boolean isQuorum(Set<NodeId> some, List<NodeId> participants) {
    return some.size() > participants.size() / 2;
  }

  private void decide(CommitOutcome outcome, List<NodeId> participants) {
    effects.emit(new CommitEvent.Decided(outcome));
    state = new State.Deciding(outcome, new TreeSet<>(participants));
    sendOutcome();
  }

  private void sendOutcome() {
    if (state instanceof State.Deciding(var outcome, var waiting)) {
      effects.send(waiting, new Decide(outcome));
      effects.arm(options.retryInterval());
    }
  }

  private void acknowledged(NodeId from) {
    if (state instanceof State.Deciding(var outcome, var waiting)) {
      waiting.remove(from);
      if (waiting.isEmpty()) {
        effects.disarm();
        effects.emit(new CommitEvent.Ended());
        state = new State.Ended(outcome);
      }
    }
  }

  private void expired() {
    switch (state) {
      case State.Voting(var participants, _) -> decide(CommitOutcome.ABORTED, participants);
      case State.Electing(var participants, var by, var reports) -> {
        if (isQuorum(reports.keySet(), participants)) {
          repeatLatestAttempt(participants, by, reports);
        } else {
          effects.emit(
              new CommitEvent.Blocked(
                  participants.stream().filter(each -> !reports.containsKey(each)).toList()));
          elect(participants);
        }
      }
      case State.Attempting(var participants, _, _) -> elect(participants);
      case State.Deciding _ -> sendOutcome();
      case State.Idle _, State.Ended _ -> {}
    }
  }

  // ---- recovery

  private void takeOver(List<NodeId> participants) {
    if (state instanceof State.Idle) {
      elect(participants);
    }
  }

  private void elect(List<NodeId> participants) {
    Election by = new Election(++highest, self);
    state = new State.Electing(participants, by, new TreeMap<>());
    effects.force(by);
    effects.send(participants, new Elect(by));
    effects.armAbout(options.timeout());
  }

  private void elected(NodeId from, Elected report) {
    if (state instanceof State.Electing(var participants, var by, var reports)
        && by.equals(report.by())) {
      reports.put(from, report);
      switch (report.state()) {
        case COMMITTED -> decide(CommitOutcome.COMMITTED, participants);
        case ABORTED -> decide(CommitOutcome.ABORTED, participants);
        case WAITING, PRE_COMMITTED, PRE_ABORTED -> {
          if (reports.keySet().containsAll(participants)) {
            repeatLatestAttempt(participants, by, reports);
          }
        }
      }
    }
  }

  /// No participant that has answered knows the outcome. The latest attempt among them may have
  /// completed at the others, so it is repeated.
  private void repeatLatestAttempt(
      List<NodeId> participants, Election by, Map<NodeId, Elected> reports) {
    Elected latest =
        reports.values().stream()
            .max(Comparator.comparing(Elected::lastAttempt))
            .orElseThrow(() -> new InvariantViolation("an empty quorum"));
    attempt(
        participants,
        by,
        latest.state() == ParticipantState.PRE_COMMITTED
            ? ParticipantState.PRE_COMMITTED
            : ParticipantState.PRE_ABORTED);
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Voting _ -> new Status("collects votes", false, false);
      case State.Electing(_, var by, _) -> new Status("elects " + by, false, false);
      case State.Attempting(_, var attempt, _) -> new Status(attempt.toString(), false, false);
      case State.Deciding(var outcome, _) -> new Status(outcome.toString(), false, false);
      case State.Ended(var outcome) -> new Status(outcome.toString(), false, true);
    };
  }
}
