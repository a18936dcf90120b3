package io.quorate.protocol.leadership;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Input.ChangeMembers;
import io.quorate.protocol.Input.TransferLeadership;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// What a leader does besides ordering the log, which is the same with both engines:
///
/// - it sends heartbeats, and steps down if no quorum answers them ("check quorum");
/// - it becomes quiescent if there is nothing to do, and wakes up on the next request;
/// - it confirms reads ([PendingReads]);
/// - it transfers its leadership ([LeadershipTransfer]);
/// - it names members that can provide a snapshot ([SnapshotSources]).
///
/// How entries are proposed, replicated and committed is in the leaders of the two protocols.
///
/// @param <M> the messages of the protocol
/// @param <P> the leader's view of another member
public abstract class LeaderRole<M extends Message, P extends FollowerProgress>
    implements EngineRole<M> {
  /// The other members, and removed ones that do not know yet that they are removed.
  protected final Map<NodeId, P> peers = new TreeMap<>();

  private final NodeContext node;
  private final PeerLiveness liveness;
  private final LeadershipTransfer transfer;
  private final PendingReads reads;
  private final SnapshotSources sources;

  private long committedAtHeartbeat;
  private long committedAtLastCheck;
  private long committedBeforeLastCheck;
  private long writeAtLastCheck;
  private long indexAtLastCheck;

  /// There was a request since the last regular heartbeat. Requests that wake the leader, or follow
  /// before its first heartbeat, do not count.
  private boolean active = true;

  /// A request has woken the leader, which has sent no regular heartbeat since.
  private boolean justWoken;

  /// A member that was away gets until then to answer a heartbeat.
  private long awakeUntil = Long.MIN_VALUE;

  /// There is nothing to do, and the leader sends nothing until there is.
  private boolean quiescent;

  protected LeaderRole(NodeContext node) {
    this.node = node;
    this.liveness =
        new PeerLiveness(
            node.self(), peers.keySet(), node.clock(), node.options().electionTimeout());
    this.transfer =
        new LeadershipTransfer(node.self(), node.options().electionTimeout(), node.effects()::emit);
    this.sources = new SnapshotSources(node.self(), liveness);
    this.reads = new PendingReads(this);
  }

  // ---- what the protocol adds

  /// All entries up to here are committed.
  protected abstract long committed();

  /// The last entry that the leader has proposed.
  protected abstract long lastIndex();

  /// The leader's own log is durable up to here.
  protected abstract long durable();

  /// The first entry whose commitment shows that the configuration in force is committed.
  protected abstract long configurationCommittedAt();

  /// Whether these voters can commit an entry.
  protected abstract boolean isQuorum(Predicate<NodeId> agrees);

  /// Whether no other node can lead if these voters have followed this one.
  protected abstract boolean isLeadershipConfirmedBy(Predicate<NodeId> answered);

  /// Whether these voters could elect another leader. With majorities, every quorum that can commit
  /// can also elect.
  protected boolean canElect(Predicate<NodeId> voters) {
    return true;
  }

  /// Sends a heartbeat to every peer. Returns the number of the round.
  protected abstract long sendHeartbeat();

  /// The number of the last round that was sent.
  protected abstract long heartbeatRound();

  protected abstract M quiesceMessage();

  /// Asks a voter to take over.
  ///
  /// @param hasWholeLog whether it holds all entries, so that the message may overtake others
  protected abstract M takeOverMessage(boolean hasWholeLog);

  protected abstract M readIndexReply(long number, long index);

  protected abstract void becomeFollower();

  protected abstract void receive(P peer, M message);

  /// The reason for which the protocol does not allow this change now, if any.
  protected abstract Optional<ChangeRefused.Reason> checkChange(ChangeMembers change);

  /// Proposes the change, to which there is no objection.
  protected abstract void startChange(ChangeMembers change);

  // ---- the peers

  @Override
  public final void receive(NodeId from, M message) {
    P peer = peers.get(from);
    if (peer != null) { // else it is not a member
      liveness.heardFrom(from);
      receive(peer, message);
      liveness.answered(from, peer.round());
    }
  }

  /// Replicates to this member from now on.
  protected final void addPeer(P peer) {
    peers.put(peer.id(), peer);
    liveness.track(peer.id());
  }

  protected final P peer(NodeId voter) {
    return Optional.ofNullable(peers.get(voter)).orElseThrow();
  }

  /// The latest heartbeat round that this voter has answered. The leader has answered all.
  protected final long roundOf(NodeId voter) {
    return voter.equals(node.self()) ? Long.MAX_VALUE : peer(voter).round();
  }

  /// Whether the member holds all that was committed until the last heartbeat, or is not a peer any
  /// more.
  private boolean isUpToDate(NodeId member) {
    return !peers.containsKey(member) || peer(member).match() >= committedAtHeartbeat;
  }

  private boolean isAlive(NodeId voter) {
    return quiescent ? liveness.isAliveByNode(voter) : liveness.isAlive(voter);
  }

  /// A removed member gets the log until it knows that it was removed, so that it starts no
  /// election, or until it cannot be reached.
  private void dropRemovedPeers() {
    long index = configurationCommittedAt();
    if (index <= committed()) {
      peers
          .values()
          .removeIf(peer ->
              !node.configuration().isMember(peer.id())
                  && (peer.knowsCommitted(index) || !liveness.isAlive(peer.id())));
    }
  }

  // ---- heartbeats

  @Override
  public void expire(Timer timer) {
    switch (timer) {
      case HEARTBEAT -> {
        transfer.heartbeatDue(node.now());
        heartbeatDue();
      }
      case CHECK_QUORUM -> {
        if (!quiescent) { // else it has expired together with the heartbeat timer
          checkQuorum();
        }
      }
      case ELECTION -> {} // a follower's
      case NEXT_ROUND -> {} // Basic Paxos's
    }
  }

  private void heartbeatDue() {
    if (mayQuiesce()) {
      quiesce();
    } else {
      active = false;
      justWoken = false;
      sendRegularHeartbeat();
    }
  }

  protected void sendRegularHeartbeat() {
    long round = sendHeartbeat();
    sources.forget(this::isUpToDate);
    committedAtHeartbeat = committed();
    peers.values().forEach(peer -> peer.heartbeatSent(round));
    node.effects().timer(node.timeouts().heartbeat());
  }

  private void checkQuorum() {
    liveness.forgetNodeLiveness();
    if (!isQuorum(liveness::isAlive)) {
      becomeFollower();
    } else if (isDiskStalled() && canElect(voter -> !voter.equals(node.self()) && isAlive(voter))) {
      stepDownForSuccessor();
    } else {
      writeAtLastCheck = node.effects().lastWrite();
      indexAtLastCheck = lastIndex();
      committedBeforeLastCheck = committedAtLastCheck;
      committedAtLastCheck = committed();
      dropRemovedPeers();
      node.effects().timer(node.timeouts().quorumCheck());
    }
  }

  /// This disk is an election timeout behind the others: ever more entries would be held by the
  /// others only. If their disks are slow as well, they may be ahead only because their syncs end
  /// earlier, and another leader would do no better. Then it has to be two timeouts behind.
  private boolean isDiskStalled() {
    boolean othersKeepUp = committed() > indexAtLastCheck || committed() == lastIndex();
    return !node.effects().isPersisted(writeAtLastCheck)
        && durable() < (othersKeepUp ? committedAtLastCheck : committedBeforeLastCheck);
  }

  /// Sends the commit index to all peers, and asks the voter that holds most of the log to take
  /// over.
  protected final void stepDownForSuccessor() {
    peers.values().forEach(FollowerProgress::replicate);
    node.configuration().voters().stream()
        .filter(voter -> !voter.equals(node.self()))
        .map(this::peer)
        .max(Comparator.comparingLong(FollowerProgress::match))
        .ifPresent(successor -> node.effects().send(successor.id(), takeOverMessage(false)));
    becomeFollower();
  }

  // ---- quiescence

  /// Takes the place of a heartbeat and of a check of the quorum. A member that does not count as
  /// alive is not told: the leader will not wait for it after the next request, so it must keep its
  /// election timer.
  private void quiesce() {
    quiescent = true;
    sources.forget(this::isUpToDate);
    committedAtHeartbeat = committed();
    committedAtLastCheck = committed();
    committedBeforeLastCheck = committed();
    node.effects().timer(new Effect.Disarm(Timer.CHECK_QUORUM));
    liveness.quiesce();
    M quiesce = quiesceMessage();
    peers.keySet().stream()
        .filter(liveness::isAlive)
        .forEach(peer -> node.effects().send(peer, quiesce));
  }

  /// There was no request for a heartbeat interval, everything is committed, and every member that
  /// is alive knows that. The leader does not wait for the others: when their nodes are heard
  /// again, it is told and wakes up. It does wait for [#checkQuorum] to drop removed members, and
  /// to depose a leader without a quorum.
  protected boolean mayQuiesce() {
    long last = lastIndex();
    return node.options().quiesces()
        && !active
        && node.now() >= awakeUntil
        && !transfer.isUnderWay()
        && reads.isEmpty()
        && committed() == last
        && durable() == last
        && isQuorum(liveness::isAlive)
        && peers.values().stream().allMatch(peer -> needsNothing(peer, last));
  }

  private boolean needsNothing(P peer, long last) {
    return node.configuration().isMember(peer.id())
        && (liveness.isAlive(peer.id())
            ? peer.knowsCommitted(last)
            : !liveness.isAwaited(peer.id()));
  }

  /// A member needs heartbeats, or the leader needs their answers.
  @Override
  public void wake() {
    if (quiescent) {
      wakeForRequest();
      sendRegularHeartbeat();
    }
    awakeUntil = node.now() + node.options().electionTimeout().toNanos();
  }

  /// A command or a read has arrived. Its own messages wake the followers, so it needs no
  /// heartbeat. If all is done when the first one is due, the leader becomes quiescent instead: a
  /// group with a few requests now and then sends no regular heartbeats at all.
  protected final void wakeForRequest() {
    justWoken |= quiescent;
    active |= !justWoken;
    if (quiescent) {
      quiescent = false;
      node.effects().timer(node.timeouts().heartbeat());
      node.effects().timer(node.timeouts().quorumCheckAfterWake());
    }
  }

  @Override
  public Set<NodeId> livenessDependencies() {
    return quiescent ? Collections.unmodifiableSet(peers.keySet()) : Collections.emptySet();
  }

  @Override
  public final List<NodeId> leftBehind() {
    return quiescent ? liveness.silent() : List.of();
  }

  /// A member that was away may have missed something.
  @Override
  public void connected(NodeId peer) {
    if (liveness.connected(peer)) {
      wake();
    }
  }

  @Override
  public void disconnected(NodeId peer) {
    liveness.disconnected(peer, heartbeatRound());
  }

  /// The leader stays as long as a quorum is alive. It may have been woken just before by another
  /// input of the same step: a process that was suspended for long finds all of them at once.
  @Override
  public void unresponsive(NodeId peer) {
    if (liveness.unresponsive(peer) && !isQuorum(this::isAlive)) {
      becomeFollower();
    }
  }

  // ---- reads

  /// No read is answered before this entry is committed.
  protected final void readsWaitFor(long index) {
    reads.waitFor(index);
  }

  /// @param holdsLease whether no other node can lead now
  protected final void addRead(NodeId from, long number, boolean holdsLease) {
    wakeForRequest();
    active |= holdsLease; // heartbeats extend the lease
    reads.add(from, number, holdsLease);
  }

  protected final void confirmReads() {
    reads.confirm();
  }

  final void answerRead(NodeId from, long number, long index) {
    if (from.equals(node.self())) {
      node.effects().emit(new Event.ReadConfirmed(number, index));
    } else {
      node.effects().send(from, readIndexReply(number, index));
    }
  }

  @Override
  public void flush() {
    peers.values().forEach(FollowerProgress::replicate);
    transfer.pendingTarget().ifPresent(this::offerLeadership);
    if (reads.needRound()) {
      reads.askIn(sendHeartbeat());
      reads.confirm();
    }
  }

  // ---- leadership transfer

  @Override
  public final void transfer(TransferLeadership request) {
    wake();
    transfer.begin(request, node.configuration().isVoter(request.target()), node.now());
  }

  /// The target has to hold the whole log, so that it can go on at once.
  private void offerLeadership(NodeId target) {
    if (peers.containsKey(target)
        && peer(target).match() == lastIndex()
        && canElect(this::isAlive)) {
      transfer.targetAsked();
      takeOverSent();
      node.effects().send(target, takeOverMessage(true));
    }
  }

  /// Another node was asked to take over, and may do so at any time from now on.
  protected void takeOverSent() {}

  /// While the leader transfers its leadership, it accepts no proposals.
  protected final boolean isTransferring() {
    return transfer.isUnderWay();
  }

  /// While entries are proposed, only the leader holds the last of them; so candidates need to hold
  /// what was committed at the last heartbeat.
  @Override
  public final List<NodeId> transferCandidates() {
    return transfer.isUnderWay() || !canElect(this::isAlive)
        ? List.of()
        : node.configuration().allVoters().stream()
            .filter(voter -> !voter.equals(node.self()))
            .filter(voter -> isAlive(voter) && isUpToDate(voter))
            .toList();
  }

  // ---- membership changes

  @Override
  public final Optional<ChangeRefused.Reason> objectionTo(ChangeMembers change) {
    return transfer.isUnderWay()
        ? Optional.of(ChangeRefused.Reason.TRANSFER_UNDER_WAY)
        : checkChange(change);
  }

  @Override
  public final void change(ChangeMembers change) {
    Optional<ChangeRefused.Reason> objection = objectionTo(change);
    if (objection.isPresent()) {
      node.effects().emit(new ChangeRefused(change.id(), objection.get()));
    } else {
      wake();
      startChange(change);
    }
  }

  // ---- members that lack a part of the log

  @Override
  public final long matchIndex(NodeId member) {
    P peer = peers.get(member);
    return peer == null ? Long.MAX_VALUE : peer.match();
  }

  @Override
  public final long lowestMatchIndex() {
    long lowest = Long.MAX_VALUE;
    for (P peer : peers.values()) {
      if (peer.match() < lowest && isAlive(peer.id())) {
        lowest = peer.match();
      }
    }
    return lowest;
  }

  /// What the leader knows of a member, unless that has been removed.
  public final Optional<P> findPeer(NodeId member) {
    return Optional.ofNullable(peers.get(member));
  }

  /// The member that should provide a snapshot to this one, which needs one that reaches `atLeast`.
  public final NodeId snapshotSourceFor(NodeId member, long atLeast) {
    List<NodeId> holders =
        peers.values().stream()
            .filter(peer -> peer.match() >= atLeast)
            .map(FollowerProgress::id)
            .filter(node.configuration()::isMember)
            .toList();
    return sources.sourceFor(member, holders);
  }

  @Override
  public final boolean hasCatchingUpFollower() {
    return sources.hasCatchingUpFollower();
  }

  /// Whether this is a learner that lacks more than a tenth of the log, as in etcd. As a voter it
  /// would be needed at once for entries that it does not have.
  public final boolean isLearnerBehind(NodeId member) {
    P peer = peers.get(member);
    return peer != null
        && node.configuration().learners().contains(member)
        && peer.match() < lastIndex() - lastIndex() / 10;
  }

  /// Whether a change of members may count on this node: it is connected, and holds what was
  /// committed one to two election timeouts ago. One that answers heartbeats but falls behind has a
  /// full or stalled disk, and could not acknowledge the change. A new leader takes all members for
  /// alive, so at least one acknowledgement is required.
  public final boolean isAvailable(NodeId member) {
    P peer = peers.get(member);
    return member.equals(node.self())
        || (peer != null
            && liveness.isAvailable(member)
            && peer.match() >= Math.max(1, committedBeforeLastCheck));
  }

  // ---- what it is

  @Override
  public Optional<NodeId> leader() {
    return Optional.of(node.self());
  }

  /// A leader that has lost its quorum steps down by itself, see [#checkQuorum].
  @Override
  public boolean hasActiveLeader() {
    return true;
  }

  @Override
  public String title() {
    return "leader";
  }
}
