package io.quorate.simulator.commit.paxoscommit;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitEffect;
import io.quorate.protocol.commit.CommitInput;
import io.quorate.protocol.commit.CommitProcess;
import io.quorate.protocol.commit.Effects;
import io.quorate.protocol.commit.LogRecord;
import io.quorate.protocol.paxos.Acceptor;
import io.quorate.protocol.paxos.Learners;
import io.quorate.protocol.paxos.PaxosMessage.Accept;
import io.quorate.protocol.paxos.PaxosMessage.Accepted;
import io.quorate.protocol.paxos.PaxosMessage.Chosen;
import io.quorate.protocol.paxos.PaxosMessage.Prepare;
import io.quorate.protocol.paxos.PaxosMessage.Promise;
import io.quorate.protocol.paxos.PaxosMessage.Rejected;
import io.quorate.protocol.paxos.Proposal;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.Forget;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessage;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.InstanceMessages;
import io.quorate.simulator.commit.paxoscommit.PaxosCommitMessage.Voted;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// An acceptor for the votes of all participants.
///
/// It collects the votes of round 0 until it has all, or a No, and accepts them together: with one
/// forced write and one message to the coordinator. A vote that waits is not accepted yet, so a
/// crash may lose it like a message.
public final class PaxosCommitAcceptor implements CommitProcess {
  private final List<LogRecord> records;
  private final Effects effects = new Effects();
  private final Map<NodeId, Acceptor> instances = new TreeMap<>();
  private final Map<NodeId, Proposal> waiting = new TreeMap<>();

  /// @param records what the log holds of this transaction, in order
  public PaxosCommitAcceptor(List<LogRecord> records) {
    this.records = List.copyOf(records);
  }

  @Override
  public List<CommitEffect> step(CommitInput input) {
    switch (input) {
      case CommitInput.Deliver(_, Voted voted) -> voted(voted);
      case CommitInput.Deliver(var from, InstanceMessages(var parts)) -> receive(from, parts);
      case CommitInput.Deliver(_, Forget _) -> effects.write(new LogRecord.Ended());
      case CommitInput.Restarted _ -> {}
      default -> throw new IllegalArgumentException("not for an acceptor: " + input);
    }
    return effects.drain();
  }

  private void voted(Voted voted) {
    Proposal vote = voted.vote();
    waiting.put(vote.number().node(), vote);
    if (vote.value().equals(Votes.NO) || voted.participants().stream().allMatch(this::hasVoted)) {
      InstanceBatch batch = new InstanceBatch(effects, voted.coordinator());
      waiting.forEach((participant, proposal) -> accept(participant, proposal, batch));
      waiting.clear();
      batch.carryOut();
    }
  }

  private boolean hasVoted(NodeId participant) {
    return waiting.containsKey(participant) || instance(participant).accepted().isPresent();
  }

  /// Ignores a vote if a coordinator has begun a later round.
  private void accept(NodeId participant, Proposal vote, InstanceBatch batch) {
    Acceptor acceptor = instance(participant);
    if (!acceptor.promised().isAbove(vote.number())) {
      batch.add(participant, acceptor.receive(participant, new Accept(vote)));
    }
  }

  /// Messages of later rounds, which coordinators begin.
  private void receive(NodeId coordinator, List<InstanceMessage> parts) {
    InstanceBatch batch = new InstanceBatch(effects, coordinator);
    for (InstanceMessage part : parts) {
      Acceptor acceptor = instance(part.participant());
      batch.add(
          part.participant(),
          switch (part.message()) {
            case Prepare prepare -> acceptor.receive(coordinator, prepare);
            case Accept accept -> acceptor.receive(coordinator, accept);
            case Promise _, Accepted _, Rejected _, Chosen _ ->
                throw new InvariantViolation(
                    coordinator + " sent the acceptor an unexpected message: " + part);
          });
    }
    batch.carryOut();
  }

  private Acceptor instance(NodeId participant) {
    return instances.computeIfAbsent(
        participant,
        _ ->
            new Acceptor(
                Learners.allToAll(
                    List.of(participant)), // InstanceBatch sends to the coordinator instead
                PaxosCommitRecord.stateOf(participant, records)));
  }

  @Override
  public Status status() {
    return new Status("acceptor", false, true);
  }
}
