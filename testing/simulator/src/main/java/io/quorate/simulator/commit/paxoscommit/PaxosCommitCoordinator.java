package io.quorate.simulator.commit.paxoscommit;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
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
import io.quorate.protocol.paxos.Learner;
import io.quorate.protocol.paxos.Learners;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.PaxosMessage.Accept;
import io.quorate.protocol.paxos.PaxosMessage.Accepted;
import io.quorate.protocol.paxos.PaxosMessage.Chosen;
import io.quorate.protocol.paxos.PaxosMessage.Promise;
import io.quorate.protocol.paxos.PaxosMessage.Rejected;
import io.quorate.protocol.paxos.Proposer;
import io.quorate.protocol.paxos.ProposerOptions;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.Forget;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessage;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The coordinator of Paxos Commit, the owner or another. It learns which votes the instances
/// choose, and completes instances that have not chosen in time. It logs the numbers of its
/// proposals, but not the decision, which the acceptors hold.
public final class PaxosCommitCoordinator implements CommitProcess {
  private sealed interface State {
    record Idle() implements State {}

    record Learning(Map<NodeId, Instance> instances) implements State {}

    /// @param waiting the participants that have not applied the outcome
    record Deciding(CommitOutcome outcome, Set<NodeId> waiting) implements State {}

    record Ended(CommitOutcome outcome) implements State {}
  }

  /// The proposer and the learner for one participant's vote.
  private record Instance(Proposer proposer, Learner learner) {}

  private final NodeId self;
  private final List<NodeId> acceptors;
  private final CommitOptions options;
  private final List<LogRecord> records;
  private final Effects effects = new Effects();
  private State state = new State.Idle();

  /// @param records what the log holds of this transaction, in order
  public PaxosCommitCoordinator(
      NodeId self, List<NodeId> acceptors, CommitOptions options, List<LogRecord> records) {
    this.self = self;
    this.acceptors = List.copyOf(acceptors);
    this.options = options;
    this.records = List.copyOf(records);
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Begin begin -> begin(begin);
      case CommitInput.TakeOver(var participants) -> takeOver(participants);
      case CommitInput.Restarted _ -> {} // the acceptors have the state
      case CommitInput.Deliver(var from, var message) -> receive(from, message);
      case CommitInput.Expired _ -> expired();
      default -> throw new IllegalArgumentException("not for a coordinator: " + input);
    }
    return effects.drain();
  }

  private void begin(CommitInput.Begin begin) {
    state = new State.Learning(instances(begin.participants()));
    for (Task task : begin.tasks()) {
      effects.send(task.participant(), new Prepare(begin.participants(), task.work()));
    }
    effects.arm(options.timeout());
  }

  private void takeOver(List<NodeId> participants) {
    if (state instanceof State.Idle) {
      Map<NodeId, Instance> instances = instances(participants);
      state = new State.Learning(instances);
      close(instances);
    }
  }

  private Map<NodeId, Instance> instances(List<NodeId> participants) {
    Configuration quorums = Configuration.of(acceptors);
    ProposerOptions times = new ProposerOptions(options.timeout(), options.timeout());
    Map<NodeId, Instance> instances = new TreeMap<>();
    for (NodeId participant : participants) {
      instances.put(
          participant,
          new Instance(
              new Proposer(self, quorums, times, PaxosCommitRecord.stateOf(participant, records)),
              new Learner(self, quorums, Learners.allToAll(List.of(self)))));
    }
    return instances;
  }

  /// Proposes No in instances that are not known to have chosen. If another vote may have been
  /// chosen, the proposer finds it and proposes that.
  private void close(Map<NodeId, Instance> instances) {
    InstanceBatch batch = new InstanceBatch(effects, self);
    instances.forEach((participant, instance) -> {
      if (instance.learner().chosen().isEmpty()) {
        List<Effect> round = instance.proposer().propose(Votes.NO);
        batch.add(participant, round.isEmpty() ? instance.proposer().expire() : round);
      }
    });
    batch.carryOut();
  }

  private void receive(NodeId from, CommitMessage message) {
    switch (message) {
      case InstanceMessages(var parts) -> {
        if (state instanceof State.Learning(var instances)) {
          learn(from, parts, instances);
        }
      }
      case Acknowledge _ -> acknowledged(from);
      default ->
          throw new InvariantViolation(
              from + " sent the coordinator an unexpected message: " + message);
    }
  }

  private void learn(
      NodeId acceptor, List<InstanceMessage> parts, Map<NodeId, Instance> instances) {
    InstanceBatch batch = new InstanceBatch(effects, self);
    for (InstanceMessage part : parts) {
      Instance instance = instances.get(part.participant());
      if (instance != null) {
        batch.add(
            part.participant(),
            switch (part.message()) {
              case Promise promise -> instance.proposer().receive(acceptor, promise);
              case Rejected rejected -> instance.proposer().receive(rejected);
              case Accepted accepted -> instance.learner().receive(acceptor, accepted);
              case PaxosMessage.Prepare _, Accept _, Chosen _ ->
                  throw new InvariantViolation(
                      acceptor + " sent the coordinator an unexpected message: " + part);
            });
      }
    }
    batch.carryOut();
    outcome(instances).ifPresent(outcome -> decide(outcome, instances.keySet()));
  }

  /// Abort after one No; commit after all Yes.
  private static Optional<CommitOutcome> outcome(Map<NodeId, Instance> instances) {
    List<Optional<Bytes>> chosen =
        instances.values().stream().map(instance -> instance.learner().chosen()).toList();
    if (chosen.contains(Optional.of(Votes.NO))) {
      return Optional.of(CommitOutcome.ABORTED);
    }
    return chosen.stream().allMatch(Optional::isPresent)
        ? Optional.of(CommitOutcome.COMMITTED)
        : Optional.empty();
  }

  private void decide(CommitOutcome outcome, Set<NodeId> participants) {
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
        effects.send(acceptors, new Forget());
        effects.emit(new CommitEvent.Ended());
        state = new State.Ended(outcome);
      }
    }
  }

  private void expired() {
    switch (state) {
      case State.Learning(var instances) -> close(instances);
      case State.Deciding _ -> sendOutcome();
      case State.Idle _, State.Ended _ -> {}
    }
  }

  @Override
  public Status status() {
    return switch (state) {
      case State.Idle _ -> new Status("idle", false, true);
      case State.Learning _ -> new Status("learns the votes", false, false);
      case State.Deciding(var outcome, _) -> new Status(outcome.toString(), false, false);
      case State.Ended(var outcome) -> new Status(outcome.toString(), false, true);
    };
  }
}
