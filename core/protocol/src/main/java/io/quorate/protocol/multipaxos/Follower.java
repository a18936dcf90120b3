package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.FollowerRole;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Acceptance;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Chosen;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Heartbeat;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.HeartbeatReply;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learn;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Learned;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.PreVoteRequest;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.PreVoteResponse;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Quiesce;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.ReadIndex;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.ReadIndexReply;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Rejection;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.TakeOver;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Truncated;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Wake;
import java.util.Optional;

/// Accepts what the leader proposes, and starts an election if it hears from no leader.
final class Follower extends FollowerRole<MultiPaxosMessage> implements Proposer {
  private final MultiPaxos paxos;

  /// The last heartbeat round that it has answered.
  private long round;

  private Follower(MultiPaxos paxos, Optional<NodeId> leader, Effect.Arm firstTimeout) {
    super(paxos.context(), leader, firstTimeout);
    this.paxos = paxos;
  }

  static Follower atStart(MultiPaxos paxos) {
    boolean isAlone = paxos.isPrepareQuorum(paxos.self()::equals);
    return new Follower(paxos, Optional.empty(), timeoutAtStart(paxos.timeouts(), isAlone));
  }

  /// A node that was preempted, or has stepped down, waits for a random time. Otherwise two
  /// proposers could preempt each other for ever (Paxos Made Simple §2.4).
  static Follower withoutLeader(MultiPaxos paxos) {
    return new Follower(paxos, Optional.empty(), paxos.timeouts().electionTimeout());
  }

  static Follower of(NodeId leader, MultiPaxos paxos) {
    return new Follower(paxos, Optional.of(leader), paxos.timeouts().electionTimeout());
  }

  @Override
  public void receive(NodeId from, MultiPaxosMessage message) {
    switch (message) {
      case Accept accept -> {
        heardFrom(from);
        paxos.learner().announced(accept.ballot(), accept.chosen());
        paxos.acceptor().accept(accept);
        paxos.learner().advance();
      }
      case Chosen(var ballot, var chosen) -> {
        heardFrom(from);
        paxos.learner().announced(ballot, chosen);
      }
      case Heartbeat heartbeat -> {
        heardFrom(from);
        paxos.learner().announced(heartbeat.ballot(), heartbeat.chosen());
        round = heartbeat.round();
        paxos.send(from, paxos.acceptor().heartbeatReply(round));
      }
      case Quiesce(var ballot, var chosen) -> {
        heardFrom(from);
        paxos.learner().announced(ballot, chosen);
        quiesceAt(chosen);
      }
      case Truncated(var ballot, var source, var atLeast) -> {
        // In this node's own ballot it answers a question of the candidate that this node was.
        if (!ballot.node().equals(paxos.self())) {
          heardFrom(from);
        }
        if (paxos.learner().chosen() < atLeast) {
          paxos.effects().emit(new Event.SnapshotNeeded(source, atLeast));
        }
      }
      case ReadIndexReply(_, var number, var index) ->
          paxos.effects().emit(new Event.ReadConfirmed(number, index));
      case TakeOver _ -> {
        if (paxos.mayLead()) {
          paxos.prepare(paxos.promised(), true);
        }
      }
      // For a leader or a candidate, which this node is no longer.
      case PreVoteRequest _,
          PreVoteResponse _,
          Prepare _,
          Promise _,
          Learn _,
          Learned _,
          Acceptance _,
          HeartbeatReply _,
          Wake _,
          ReadIndex _,
          Rejection _ -> {}
    }
  }

  /// A follower that lacks values keeps its timer, and asks the leader for heartbeats when that
  /// expires.
  private void quiesceAt(long chosen) {
    if (paxos.learner().chosen() == chosen) {
      quiesce();
    }
  }

  /// A snapshot was installed. The leader is told at once, so that it does not wait for the answer
  /// to the next heartbeat.
  void installed() {
    leader().ifPresent(node -> paxos.send(node, paxos.acceptor().heartbeatReply(round)));
  }

  @Override
  protected void electionTimedOut() {
    if (paxos.mayLead()) {
      paxos.become(new PreVoting(paxos));
    } else {
      askForLeader();
    }
  }

  @Override
  protected MultiPaxosMessage wakeMessage() {
    return new Wake(paxos.promised());
  }

  @Override
  protected MultiPaxosMessage readIndexMessage(long number) {
    return new ReadIndex(paxos.promised(), number);
  }
}
