package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.leadership.ConfigurationHistory;
import io.quorate.protocol.leadership.NodeContext;
import io.quorate.protocol.leadership.Timeouts;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// One node of Multi-Paxos (Lamport, "Paxos Made Simple" §3). It is always an [Acceptor] and a
/// [Learner]. As a [Proposer] it changes its role: follower, pre-voting, preparing, leader.
///
/// This class holds the rules for ballots, which concern all of these.
public final class MultiPaxos implements Engine {
  private final NodeId self;
  private final EngineOptions options;
  private final Quorums quorums;
  private final Timeouts timeouts;
  private final Slots slots;
  private final Learner learner;
  private final PaxosEffects effects;
  private final NodeContext context;
  private final Acceptor acceptor;

  /// This node has [forgotten][ForgottenLog] what it had accepted up to this slot.
  private final long forgottenSlot;

  private Proposer proposer;
  private boolean started;
  private Event.Leadership announced = new Event.Leadership(0, Optional.empty());
  private Configuration announcedMembers;
  private long now;

  /// @param state what the node's disk holds
  /// @param quorums the same on all nodes of the group, since safety depends on it
  /// @throws IllegalArgumentException if the quorums do not intersect among the voters
  public MultiPaxos(NodeId self, EngineOptions options, Quorums quorums, MultiPaxosState state) {
    this(self, options, quorums, state, ForgottenLog.NONE);
  }

  /// @param forgotten must be durable before the first message arrives
  public MultiPaxos(
      NodeId self,
      EngineOptions options,
      Quorums quorums,
      MultiPaxosState state,
      ForgottenLog forgotten) {
    this(self, options, quorums, state, forgotten, state.base());
  }

  /// @param base the slots after it, up to the base of `state`, are evicted; not before the
  ///   snapshot's configuration
  public MultiPaxos(
      NodeId self,
      EngineOptions options,
      Quorums quorums,
      MultiPaxosState state,
      ForgottenLog forgotten,
      long base) {
    this.self = self;
    this.options = options;
    this.quorums = quorums;
    this.timeouts = new Timeouts(options.electionTimeout(), options.heartbeatInterval());
    this.slots = new Slots(state.base(), state.accepted());
    this.learner = new Learner(slots, state.snapshot(), state.chosen(), base);
    this.forgottenSlot = forgotten.lastIndex();
    Ballot lowest = new Ballot(forgotten.nextEpoch(), Ballot.NONE.node());
    Ballot promised = lowest.isAbove(state.promised()) ? lowest : state.promised();
    this.effects = new PaxosEffects(slots, learner, promised);
    this.context =
        new NodeContext(self, options, timeouts, this::now, this::configuration, effects);
    this.acceptor = new Acceptor(this, slots, learner);
    this.announcedMembers = configuration();
    Configuration members = configuration();
    if (!members.equals(Configuration.UNKNOWN) && !quorums.areValidFor(members)) {
      throw new IllegalArgumentException(
          "quorums of %s do not intersect, or are too large, for %s".formatted(quorums, members));
    }
    this.proposer = Follower.atStart(this);
  }

  @Override
  public List<Effect> step(long now, List<Input> inputs) {
    this.now = now;
    if (!started) {
      started = true;
      proposer.enter();
    }
    for (Input input : inputs) {
      switch (input) {
        case Input.Deliver(var from, MultiPaxosMessage message) -> receive(from, message);
        case Input.Deliver(_, var foreign) ->
            throw new IllegalArgumentException("not a message of Multi-Paxos: " + foreign);
        case Input.Expired(var timer) -> proposer.expire(timer);
        case Input.Propose(var contents) -> proposer.propose(contents);
        case Input.ChangeMembers change -> proposer.change(change);
        case Input.TransferLeadership transfer -> proposer.transfer(transfer);
        case Input.Read(var number) -> proposer.read(number);
        case Input.Connected(var peer) -> proposer.connected(peer);
        case Input.Disconnected(var peer) -> proposer.disconnected(peer);
        case Input.Unresponsive(var peer) -> proposer.unresponsive(peer);
        case Input.Snapshotted(var index, var keptSlots) -> learner.compact(index, keptSlots);
        case Input.EntriesRead(var member, var read) ->
            sendRead(member, ((MultiPaxosWrite) read).accepted());
        case Input.SnapshotReceived(var head, var sourceEpoch) -> install(head, sourceEpoch);
        case Input.Persisted(var number) -> {
          slots.persisted(number);
          effects.persisted(number);
          proposer.persisted();
        }
      }
    }
    proposer.flush();
    acceptor.flush();
    announceMembers();
    announceLeadership();
    return effects.drain();
  }

  @Override
  public Status status() {
    ConfigurationHistory.Entry members = learner.configurations().inForce();
    return new Status(
        self,
        proposer.title(),
        promised().round(),
        proposer.leader(),
        learner.base(),
        Math.max(slots.last(), learner.chosen()),
        learner.chosen(),
        members.configuration(),
        members.index());
  }

  @Override
  public long announcedCommitIndex() {
    return learner.highestAnnounced();
  }

  @Override
  public Set<NodeId> livenessDependencies() {
    return proposer.livenessDependencies();
  }

  @Override
  public boolean isQuorum(Predicate<NodeId> agrees) {
    return isAcceptQuorum(agrees);
  }

  @Override
  public boolean canOthersFillGaps() {
    Predicate<NodeId> isOther = voter -> !voter.equals(self);
    return isPrepareQuorum(isOther) && isAcceptQuorum(isOther);
  }

  @Override
  public List<NodeId> leftBehind() {
    return proposer.leftBehind();
  }

  @Override
  public boolean hasCatchingUpFollower() {
    return proposer.hasCatchingUpFollower();
  }

  @Override
  public List<NodeId> supporters() {
    return proposer.supporters();
  }

  @Override
  public List<NodeId> transferCandidates() {
    return proposer.transferCandidates();
  }

  @Override
  public Optional<SnapshotHead> snapshotHead(long index) {
    return Optional.of(learner.headAt(index))
        .filter(head -> !head.configuration().equals(Configuration.UNKNOWN));
  }

  @Override
  public long epochAt(long index) {
    return learner.highestEpochAt(index);
  }

  @Override
  public void evict(long index) {
    learner.evict(index);
  }

  @Override
  public long evictedIndex() {
    return slots.base();
  }

  @Override
  public long matchIndex(NodeId member) {
    return proposer.matchIndex(member);
  }

  @Override
  public long lowestMatchIndex() {
    return proposer.lowestMatchIndex();
  }

  @Override
  public Epoch epoch() {
    return new Epoch(promised().round(), promised().node());
  }

  @Override
  public MultiPaxosWrite checkpoint() {
    return new MultiPaxosWrite(
        List.of(new MultiPaxosRecord.Promised(promised()), learner.lastWritten()));
  }

  @Override
  public MultiPaxosWrite retainedLog() {
    return MultiPaxosWrite.of(slots.accepted());
  }

  /// Values after `settledIndex` count only if this node has accepted them as a member, and then it
  /// knows that configuration. Members are needed until a slot after the next configuration is
  /// chosen.
  @Override
  public Optional<ForgottenLog> forget(long settledIndex) {
    long chosen = learner.chosen();
    boolean isMember =
        chosen >= settledIndex
            && learner.configurations().possible(Math.max(settledIndex, chosen - 1)).stream()
                .anyMatch(each -> each.isMember(self));
    if (isMember || (mayLead() && configuration().isSoleVoter(self) && slots.last() <= chosen)) {
      return Optional.empty();
    }
    long lastSlot = Math.max(forgottenSlot, Math.max(settledIndex, chosen));
    return Optional.of(new ForgottenLog(promised().round() + 1, 0, lastSlot));
  }

  /// Whether a promise would have to name values from this slot on that this node has forgotten.
  private boolean hasForgottenFrom(long slot) {
    return Math.max(slot, learner.chosen() + 1) <= forgottenSlot;
  }

  /// The snapshot of another node replaces the log up to its end, if this node does not know as
  /// many slots to be chosen. In that case the node stops leading, or trying to.
  ///
  /// Everything in the snapshot was chosen in the source's ballot or before. So this node promises
  /// that ballot first, since it must not follow a leader of a lower one.
  private void install(SnapshotHead head, Optional<Epoch> sourceEpoch) {
    sourceEpoch
        .map(epoch -> new Ballot(epoch.number(), epoch.owner()))
        .filter(ballot -> ballot.isAbove(promised()))
        .ifPresent(this::promise);
    if (head.index() > learner.chosen()) {
      effects.restart(head, learner.restartAt(head));
      acceptor.restarted();
      if (!(proposer instanceof Follower)) {
        become(Follower.withoutLeader(this));
      }
    }
    if (proposer instanceof Follower follower) {
      follower.installed();
    }
  }

  // ---- messages

  private void receive(NodeId from, MultiPaxosMessage message) {
    if (wakesLeader(from, message)) {
      proposer.wake();
    }
    switch (message) {
      case PreVoteRequest _ ->
          send(from, new PreVoteResponse(promised(), !proposer.hasActiveLeader()));
      case PreVoteResponse opinion -> proposer.receive(from, opinion);
      case Prepare prepare when hasForgottenFrom(prepare.from()) -> {}
      case Prepare prepare -> prepare(from, prepare);
      case Learn learn -> sendChosen(from, learn);
      case Rejection(var ballot) -> rejected(from, ballot);
      case Truncated truncated when truncated.ballot().node().equals(self) ->
          receiveInBallot(from, truncated);
      case Accept _, Chosen _, Heartbeat _, Quiesce _, Truncated _, TakeOver _ ->
          receiveFromLeader(from, message);
      case Promise _,
          Learned _,
          Acceptance _,
          HeartbeatReply _,
          Wake _,
          ReadIndex _,
          ReadIndexReply _ ->
          receiveInBallot(from, message);
    }
  }

  /// Whether the sender needs heartbeats from a leader that may be quiescent. The sender's ballot
  /// does not matter: it may have missed the current one.
  private boolean wakesLeader(NodeId from, MultiPaxosMessage message) {
    return switch (message) {
      case PreVoteRequest _, Prepare _ -> true;
      case Wake _ -> configuration().isMember(from);
      default -> false;
    };
  }

  /// Handles a leader's message. A higher ballot than the promised one is promised; a lower one is
  /// rejected.
  private void receiveFromLeader(NodeId leader, MultiPaxosMessage message) {
    Ballot ballot = message.ballot();
    if (promised().isAbove(ballot)) {
      send(leader, new Rejection(promised()));
      return;
    }
    if (ballot.isAbove(promised())) {
      promise(ballot);
    }
    if (!ballot.node().equals(self) && proposer.leader().filter(leader::equals).isEmpty()) {
      become(Follower.of(leader, this));
    }
    proposer.receive(leader, message);
  }

  /// Handles an answer, unless it belongs to an earlier ballot.
  private void receiveInBallot(NodeId from, MultiPaxosMessage message) {
    if (message.ballot().equals(promised())) {
      proposer.receive(from, message);
    }
  }

  /// Phase 1b. A node that hears its leader promises no other ballot, unless the leader has asked
  /// for that.
  private void prepare(NodeId from, Prepare prepare) {
    Ballot ballot = prepare.ballot();
    if (ballot.isAbove(promised())) {
      if (proposer.hasActiveLeader() && !prepare.handover()) {
        return;
      }
      promise(ballot);
    }
    send(
        from,
        ballot.equals(promised())
            ? acceptor.promise(ballot, prepare.from(), options.maxMessageBytes())
            : new Rejection(promised()));
  }

  /// Promises a ballot. As a proposer of a lower ballot this node gives up.
  void promise(Ballot ballot) {
    effects.promise(ballot);
    acceptor.promised();
    become(Follower.withoutLeader(this));
  }

  /// A member has promised a higher ballot. A removed node that does not know yet that it is
  /// removed must not depose the leader.
  private void rejected(NodeId from, Ballot higher) {
    if (higher.isAbove(promised()) && configuration().isMember(from)) {
      switch (proposer) {
        case Preparing _ -> promise(higher);
        case Leader leader -> leader.rejected(from, higher);
        case Follower _, PreVoting _ -> {}
      }
    }
  }

  private void sendChosen(NodeId from, Learn learn) {
    if (!learn.ballot().equals(promised())) {
      return;
    }
    if (learn.from() <= learner.base()) {
      send(from, new Truncated(learn.ballot(), self, learner.base()));
    } else if (learn.from() <= slots.base()) {
      effects.emit(new Event.EntriesNeeded(from, learn.from()));
    } else {
      sendChosen(from, learn.from(), learner.chosen(), slots::valueAt);
    }
  }

  private void sendChosen(NodeId to, long first, long last, LongFunction<Value> source) {
    List<Value> values = new ArrayList<>();
    long bytes = 0;
    for (long slot = first; slot <= last && bytes < options.maxMessageBytes(); slot++) {
      Value value = source.apply(slot);
      bytes += value.content().size();
      values.add(value);
    }
    send(to, new Learned(promised(), first, values));
  }

  /// Evicted values were read for a follower, or for a candidate that learns them.
  private void sendRead(NodeId member, List<Accepted> read) {
    long first = read.getFirst().slot();
    long last = read.getLast().slot();
    LongFunction<Value> source = slot -> read.get((int) (slot - first)).value();
    if (proposer instanceof Leader leader) {
      leader.findPeer(member).ifPresent(peer -> peer.valuesRead(first, last + 1, source));
    } else if (promised().node().equals(member)) {
      sendChosen(member, first, last, source);
    }
  }

  /// Another node knows that this value is chosen, for the next slot after the chosen ones.
  void learn(Accepted accepted) {
    slots.accept(accepted);
    learner.learnUpTo(accepted.slot());
  }

  // ---- the proposer

  void become(Proposer next) {
    if (proposer instanceof Leader) {
      effects.timer(new Effect.Disarm(Timer.HEARTBEAT));
      effects.timer(new Effect.Disarm(Timer.CHECK_QUORUM));
    }
    proposer = next;
    proposer.enter();
  }

  /// Prepares a new ballot of this node. It is above the given one, above the promised one, and
  /// above the epochs of all values that are known to be chosen; otherwise the new leader's values
  /// would be void ([Value]). A snapshot can bring values of epochs above the promised ballot.
  void prepare(Ballot above, boolean handover) {
    Ballot known = new Ballot(learner.highestEpoch(), self);
    Ballot lower = Collections.max(List.of(above, promised(), known));
    Ballot ballot = lower.next(self, configuration());
    effects.promise(ballot);
    acceptor.promised();
    become(new Preparing(this, ballot, handover));
  }

  /// Whether this node may try to lead: it is a voter, or it was one in the configuration before
  /// and no slot after the new configuration is known to be chosen. In that case the new members
  /// may not know that they are members, and need a leader that tells them.
  boolean mayLead() {
    if (hasForgottenFrom(1)) {
      return false;
    }
    return learner.configurations().possible(learner.chosen() - 1).stream()
        .anyMatch(each -> each.isVoter(self));
  }

  @Override
  public Optional<Event.ChangeRefused.Reason> objectionTo(Input.ChangeMembers change) {
    return proposer.objectionTo(change);
  }

  private void announceMembers() {
    ConfigurationHistory.Entry current = learner.configurations().inForce();
    if (!current.configuration().equals(announcedMembers)) {
      announcedMembers = current.configuration();
      effects.emitFirst(new Event.MembersInForce(current.index(), current.configuration()));
    }
  }

  private void announceLeadership() {
    Event.Leadership current = new Event.Leadership(promised().round(), proposer.leader());
    if (!current.equals(announced)) {
      announced = current;
      effects.emit(current);
    }
  }

  // ---- for the roles

  NodeId self() {
    return self;
  }

  Quorums quorums() {
    return quorums;
  }

  EngineOptions options() {
    return options;
  }

  Timeouts timeouts() {
    return timeouts;
  }

  Slots slots() {
    return slots;
  }

  Learner learner() {
    return learner;
  }

  Acceptor acceptor() {
    return acceptor;
  }

  PaxosEffects effects() {
    return effects;
  }

  /// What the shared roles need of this node.
  NodeContext context() {
    return context;
  }

  /// The configuration in force.
  Configuration configuration() {
    return learner.configurations().inForce().configuration();
  }

  /// The highest ballot that this node has promised.
  Ballot promised() {
    return effects.promised();
  }

  boolean isPrepareQuorum(Predicate<NodeId> agrees) {
    return knowsMembers() && quorums.isPrepareQuorum(configuration(), agrees);
  }

  boolean isAcceptQuorum(Predicate<NodeId> agrees) {
    return quorums.isAcceptQuorum(configuration(), agrees);
  }

  boolean meetsEveryPrepareQuorum(Predicate<NodeId> agrees) {
    return quorums.meetsEveryPrepareQuorum(configuration(), agrees);
  }

  private boolean knowsMembers() {
    return !configuration().equals(Configuration.UNKNOWN);
  }

  /// The time of the current step, in nanoseconds.
  long now() {
    return now;
  }

  void send(NodeId to, MultiPaxosMessage message) {
    effects.send(to, message);
  }

  /// Sends to every other voter.
  void broadcast(MultiPaxosMessage message) {
    context.broadcast(message);
  }
}
