package io.quorate.protocol.multipaxos;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.leadership.LeaderRole;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Phase 2 for one slot after the other, without waiting for earlier ones (Paxos Made Simple §3).
/// The leader's own disk counts as one acceptor: a value may be chosen before it is durable here.
///
/// The leader first proposes the values that its predecessors may have got chosen ([SafeValues]). A
/// no-op follows them. When that is chosen, all slots of the prepare phase are, and the leader
/// answers reads.
///
/// After a configuration it proposes nothing more in this ballot. When the configuration is chosen,
/// the new members decide about the next slots, and the leader prepares a higher ballot among them.
///
/// What leaders do besides that is in [LeaderRole].
final class Leader extends LeaderRole<MultiPaxosMessage, Peer> implements Proposer {
  private static final long NONE = 0;

  private final MultiPaxos paxos;
  private final Ballot ballot;
  private final List<Value> recovered;
  private final ChangeRules rules;

  /// The last heartbeat round. Always even: the rounds between are those of loss checks.
  private long round;

  /// Up to here everything is durable in this node's own log.
  private long ownDurable;

  /// The slot of a configuration that was proposed in this ballot.
  private long configurationSlot = NONE;

  /// The slot of the leader's no-op, once it is proposed.
  private long noOpSlot = NONE;

  /// The members that have promised a higher ballot than this one, and the highest of those
  /// ballots.
  private final Set<NodeId> preempted = new TreeSet<>();

  private Ballot highest;

  /// The members that have answered since the last regular heartbeat, and since another member was
  /// preempted.
  private final Set<NodeId> following = new TreeSet<>();

  /// The members that have rejected a message since the last regular heartbeat.
  private final Set<NodeId> rejecting = new TreeSet<>();

  /// @param recovered the values to propose first, for the slots after the chosen ones
  Leader(MultiPaxos paxos, Ballot ballot, List<Value> recovered) {
    super(paxos.context());
    this.paxos = paxos;
    this.ballot = ballot;
    this.highest = ballot;
    this.recovered = recovered;
    this.rules = new ChangeRules(paxos, this);
    long chosen = paxos.learner().chosen();
    this.ownDurable = chosen;
    for (Configuration each : paxos.learner().configurations().possible(chosen - 1)) {
      for (NodeId member : each.members()) {
        if (!member.equals(paxos.self())) {
          addPeer(new Peer(member, paxos, this, chosen + 1));
        }
      }
    }
  }

  @Override
  public void enter() {
    paxos.effects().timer(new Effect.Disarm(Timer.ELECTION));
    paxos.effects().timer(paxos.timeouts().quorumCheck());
    paxos.slots().dropBeyond(paxos.learner().chosen());
    recovered.forEach(this::propose);
    if (configurationSlot == NONE) {
      proposeNoOp();
    }
    sendRegularHeartbeat();
  }

  @Override
  protected void receive(Peer peer, MultiPaxosMessage message) {
    switch (message) {
      case Acceptance(_, var first, var last) -> {
        peer.accepted(first, last);
        count(first, last);
      }
      case HeartbeatReply reply -> {
        long before = peer.match();
        following.add(peer.id());
        peer.answered(reply);
        confirmReads();
        count(before + 1, reply.held());
      }
      case ReadIndex(_, var number) -> addRead(peer.id(), number, false);
      case Wake _ -> wake();
      case Accept _, Chosen _, Heartbeat _, Quiesce _, TakeOver _ ->
          throw new InvariantViolation(
              "%s and %s both lead in ballot %s".formatted(paxos.self(), peer.id(), ballot));
      // Answers to the election that this node has won, and to questions that it no longer asks.
      case PreVoteRequest _,
          PreVoteResponse _,
          Prepare _,
          Promise _,
          Learn _,
          Learned _,
          Truncated _,
          ReadIndexReply _,
          Rejection _ -> {}
    }
  }

  // ---- proposals

  @Override
  public void propose(List<Content> contents) {
    wakeForRequest();
    if (isTransferring() || configurationSlot != NONE) {
      paxos.effects().emit(new Event.Refused(contents));
      return;
    }
    for (Content content : contents) {
      propose(new Value(ballot.round(), content));
    }
  }

  private void propose(Value value) {
    long slot = paxos.slots().last() + 1;
    paxos.slots().accept(new Accepted(slot, ballot, value));
    if (value.content() instanceof Content.Membership) {
      configurationSlot = slot;
      readsWaitFor(slot);
    }
  }

  private void proposeNoOp() {
    propose(new Value(ballot.round(), new Content.NoOp(ballot.round())));
    noOpSlot = paxos.slots().last();
    readsWaitFor(noOpSlot);
  }

  /// Whether everything is chosen that may have been proposed before this node led.
  private boolean hasChosenNoOp() {
    return noOpSlot != NONE && noOpSlot <= paxos.learner().chosen();
  }

  @Override
  public void flush() {
    if (canSupersede()) {
      paxos.prepare(highest, true);
    } else {
      super.flush();
    }
  }

  // ---- what is chosen

  /// The leader's own proposals become durable in the order of slots.
  @Override
  public void persisted() {
    long from = ownDurable + 1;
    while (ownDurable < paxos.slots().last() && paxos.slots().isDurable(ownDurable + 1)) {
      ownDurable++;
    }
    count(from, ownDurable);
  }

  /// An acceptor has accepted these slots. Each slot is chosen by itself, when an accept quorum has
  /// accepted it.
  private void count(long first, long last) {
    long before = paxos.learner().chosen();
    long end = Math.min(last, paxos.slots().last());
    for (long slot = Math.max(first, before + 1); slot <= end; slot++) {
      long each = slot;
      if (!paxos.slots().at(slot).isChosen()
          && paxos.isAcceptQuorum(voter -> hasAccepted(voter, each))) {
        paxos.slots().at(slot).choose();
      }
    }
    paxos.learner().advance();
    if (paxos.learner().chosen() > before) {
      chosenAdvanced();
    }
  }

  private boolean hasAccepted(NodeId voter, long slot) {
    return voter.equals(paxos.self()) ? slot <= ownDurable : peer(voter).hasAccepted(slot);
  }

  /// A leader without a vote leads until the new members have chosen its no-op, and then steps
  /// down.
  private void chosenAdvanced() {
    long chosen = paxos.learner().chosen();
    if (configurationSlot != NONE && chosen >= configurationSlot) {
      peers.values().forEach(Peer::replicate);
      paxos.prepare(ballot, true);
      return;
    }
    confirmReads();
    if (hasChosenNoOp() && !paxos.configuration().isVoter(paxos.self())) {
      stepDownForSuccessor();
    }
  }

  @Override
  protected long committed() {
    return paxos.learner().chosen();
  }

  @Override
  protected long lastIndex() {
    return paxos.slots().last();
  }

  @Override
  protected long durable() {
    return ownDurable;
  }

  // ---- members that have promised a higher ballot

  /// A member that has prepared a higher ballot without success, in a duel or before a crash,
  /// cannot follow this leader any more. The leader goes on if enough others can still accept its
  /// proposals, and sends a heartbeat to find out whether they do. In that case the preempted
  /// members cannot elect another leader.
  void rejected(NodeId from, Ballot higher) {
    highest = higher.isAbove(highest) ? higher : highest;
    boolean isNew = preempted.add(from);
    rejecting.add(from);
    if (!paxos.isAcceptQuorum(this::mayFollow)) {
      paxos.promise(highest);
    } else if (isNew) {
      following.clear();
      wake();
      sendHeartbeat();
    }
  }

  private boolean mayFollow(NodeId voter) {
    return !preempted.contains(voter);
  }

  /// Whether the leader should prepare a ballot above those of the preempted members, so that they
  /// can follow it again. It does so when enough members follow that no other node can win, and
  /// when enough would promise the new ballot. Members that have just rejected a message are among
  /// the latter: they are alive.
  private boolean canSupersede() {
    return !preempted.isEmpty()
        && paxos.meetsEveryPrepareQuorum(this::follows)
        && paxos.isPrepareQuorum(voter -> follows(voter) || rejecting.contains(voter));
  }

  private boolean follows(NodeId voter) {
    return voter.equals(paxos.self()) || (following.contains(voter) && mayFollow(voter));
  }

  // ---- heartbeats and reads

  @Override
  protected void sendRegularHeartbeat() {
    following.clear();
    rejecting.clear();
    super.sendRegularHeartbeat();
  }

  @Override
  protected long sendHeartbeat() {
    round += 2;
    for (Peer peer : peers.values()) {
      paxos.send(peer.id(), new Heartbeat(ballot, round, paxos.learner().chosen()));
    }
    return round;
  }

  @Override
  protected long heartbeatRound() {
    return round + 1; // the loss check that may have followed the heartbeat
  }

  @Override
  public void connected(NodeId peer) {
    Optional.ofNullable(peers.get(peer)).ifPresent(Peer::connected);
    super.connected(peer);
  }

  @Override
  public void read(long number) {
    addRead(paxos.self(), number, false);
  }

  /// Another leader needs promises from a prepare quorum. So it is enough if acceptors that
  /// intersect every prepare quorum have promised nothing higher since the read began.
  @Override
  protected boolean isLeadershipConfirmedBy(Predicate<NodeId> answered) {
    return paxos.meetsEveryPrepareQuorum(answered);
  }

  @Override
  protected MultiPaxosMessage readIndexReply(long number, long index) {
    return new ReadIndexReply(ballot, number, index);
  }

  // ---- membership changes

  @Override
  protected Optional<ChangeRefused.Reason> checkChange(Input.ChangeMembers change) {
    if (configurationSlot != NONE) {
      return Optional.of(ChangeRefused.Reason.CHANGE_UNDER_WAY);
    }
    return hasChosenNoOp()
        ? rules.objectionTo(change)
        : Optional.of(ChangeRefused.Reason.NO_COMMIT_IN_TERM);
  }

  @Override
  protected void startChange(Input.ChangeMembers change) {
    propose(new Value(ballot.round(), new Content.Membership(change.id(), change.target())));
  }

  /// The new members know their configuration when they have chosen the next slot.
  @Override
  protected long configurationCommittedAt() {
    return paxos.learner().configurations().inForce().index() + 1;
  }

  // ---- what LeaderRole needs of Multi-Paxos

  @Override
  protected boolean mayQuiesce() {
    return hasChosenNoOp() && super.mayQuiesce();
  }

  @Override
  protected boolean isQuorum(Predicate<NodeId> agrees) {
    return paxos.isAcceptQuorum(agrees);
  }

  /// If prepare quorums are larger than accept quorums, a leader may be able to go on although no
  /// other could be elected.
  @Override
  protected boolean canElect(Predicate<NodeId> voters) {
    return paxos.isPrepareQuorum(voters);
  }

  @Override
  protected MultiPaxosMessage quiesceMessage() {
    return new Quiesce(ballot, paxos.learner().chosen());
  }

  @Override
  protected MultiPaxosMessage takeOverMessage(boolean hasWholeLog) {
    return new TakeOver(ballot, hasWholeLog);
  }

  @Override
  protected void becomeFollower() {
    paxos.become(Follower.withoutLeader(paxos));
  }
}
