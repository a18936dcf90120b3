package io.quorate.protocol.raft;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.leadership.ConfigurationHistory;
import io.quorate.protocol.leadership.LeaderRole;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.AppendRejected;
import io.quorate.protocol.raft.RaftMessage.Committed;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.ReadIndex;
import io.quorate.protocol.raft.RaftMessage.ReadIndexReply;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.protocol.raft.RaftMessage.Wake;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// Appends commands to the log, replicates the log, and decides what is committed (Raft §5.3,
/// §5.4). The leader's own disk counts as one voter: an entry may be committed before it is durable
/// here.
///
/// What leaders do besides that is in [LeaderRole].
final class Leader extends LeaderRole<RaftMessage, Peer> implements Role {
  private final Raft raft;
  private final HeartbeatRounds rounds = new HeartbeatRounds();
  private final ChangeRules rules;

  /// Another server was asked to start an election, and may do so at any time. The voters that have
  /// granted a lease will vote for it.
  private boolean leaseRevoked;

  Leader(Raft raft) {
    super(raft.context());
    this.raft = raft;
    this.rules = new ChangeRules(raft, this);
    for (Configuration each : raft.log().configurations().possible(raft.log().commit())) {
      addPeers(each.members());
    }
  }

  private void addPeers(List<NodeId> members) {
    for (NodeId member : members) {
      if (!member.equals(raft.self())) {
        addPeer(new Peer(member, raft, this));
      }
    }
  }

  /// The term begins with a no-op. Entries of earlier terms are committed with it (§5.4.2), and
  /// reads wait for it (§8).
  @Override
  public void enter() {
    raft.log().append(raft.term(), new Content.NoOp(raft.term()));
    readsWaitFor(raft.log().lastIndex());
    raft.effects().timer(new Effect.Disarm(Timer.ELECTION));
    raft.effects().timer(raft.timeouts().heartbeat());
    raft.effects().timer(raft.timeouts().quorumCheck());
  }

  @Override
  protected void receive(Peer peer, RaftMessage message) {
    switch (message) {
      case AppendAccepted(_, var match) -> {
        InvariantViolation.unless(
            match <= raft.log().lastIndex(),
            "%s acknowledges index %d, but the leader's log ends at %s",
            peer.id(),
            match,
            raft.log().last());
        peer.accepted(match);
        advanceCommit();
      }
      case AppendRejected(_, var previous, var hint) -> peer.rejected(previous, hint);
      case HeartbeatReply(_, var round, var lease) -> {
        extendLease(peer, round, lease);
        peer.answeredHeartbeat(round);
        updateRound();
        confirmReads();
      }
      case ReadIndex(_, var number) -> addRead(peer.id(), number, holdsLease());
      case Wake _ -> wake();
      case AppendEntries _, Committed _, Heartbeat _, InstallSnapshot _, Quiesce _, TimeoutNow _ ->
          throw new InvariantViolation(
              "%s and %s both lead in term %d".formatted(raft.self(), peer.id(), raft.term()));
      // Answers to the election that this server has won, and to questions that it no longer asks.
      case RequestPreVote _, PreVote _, RequestVote _, Vote _, NewerTerm _, ReadIndexReply _ -> {}
    }
  }

  // ---- the log

  @Override
  public void propose(List<Content> contents) {
    wakeForRequest();
    if (isTransferring()) {
      raft.effects().emit(new Event.Refused(contents));
      return;
    }
    for (Content content : contents) {
      raft.log().append(raft.term(), content);
    }
  }

  /// Only entries of the leader's own term are committed by counting copies. Earlier entries are
  /// committed with them (§5.4.2 and figure 8).
  private void advanceCommit() {
    RaftLog log = raft.log();
    long reached = raft.configuration().reachedByQuorum(this::matchOf);
    if (reached > log.commit() && log.termAt(reached) == raft.term()) {
      log.commitTo(reached);
      confirmReads();
      continueChange();
    }
  }

  private long matchOf(NodeId voter) {
    return voter.equals(raft.self()) ? raft.log().durable() : peer(voter).match();
  }

  @Override
  public void persisted() {
    advanceCommit();
  }

  @Override
  public boolean needsWriteCompletions() {
    return true;
  }

  @Override
  public void compacted() {
    peers.values().forEach(Peer::compacted);
  }

  @Override
  protected long committed() {
    return raft.log().commit();
  }

  @Override
  protected long lastIndex() {
    return raft.log().lastIndex();
  }

  @Override
  protected long durable() {
    return raft.log().durable();
  }

  // ---- heartbeats and reads

  /// The commit index in a heartbeat covers only what the follower is known to hold.
  @Override
  protected long sendHeartbeat() {
    long round = rounds.begin(raft.now());
    for (Peer peer : peers.values()) {
      long commit = Math.min(peer.match(), raft.log().commit());
      raft.send(peer.id(), new Heartbeat(raft.term(), round, commit));
    }
    updateRound();
    return round;
  }

  @Override
  protected long heartbeatRound() {
    return rounds.last();
  }

  private void updateRound() {
    long answered =
        raft.configuration()
            .reachedByQuorum(
                voter -> voter.equals(raft.self()) ? rounds.last() : peer(voter).round());
    rounds.reached(answered, raft.now());
  }

  @Override
  public Optional<Engine.Round> lastRound() {
    return rounds.answered();
  }

  @Override
  public void read(long number) {
    addRead(raft.self(), number, holdsLease());
  }

  @Override
  protected boolean isLeadershipConfirmedBy(Predicate<NodeId> answered) {
    return raft.configuration().isQuorum(answered);
  }

  @Override
  protected RaftMessage readIndexReply(long number, long index) {
    return new ReadIndexReply(raft.term(), number, index);
  }

  // ---- leases

  /// The follower has granted the lease when the heartbeat arrived, which was not before it left.
  /// So the leader counts the lease from when the heartbeat left, and shortens it by the possible
  /// clock drift. Then the follower keeps it for longer than the leader relies on it. The arrival
  /// time of the answer proves nothing.
  private void extendLease(Peer peer, long round, Duration lease) {
    OptionalLong sentAt = rounds.sentAt(round);
    if (raft.options().leases().isPresent() && sentAt.isPresent() && !lease.isZero()) {
      long reliable = raft.options().leases().get().reliable(lease.toNanos());
      peer.extendLease(sentAt.getAsLong() + reliable);
    }
  }

  /// Whether a quorum has promised to elect no other leader, so that no other can have committed
  /// anything. This server votes for no other while it leads.
  private boolean holdsLease() {
    return raft.options().leases().isPresent()
        && !leaseRevoked
        && raft.configuration().reachedByQuorum(this::leaseUntil) > raft.now();
  }

  private long leaseUntil(NodeId voter) {
    return voter.equals(raft.self()) ? Long.MAX_VALUE : peer(voter).leaseUntil();
  }

  @Override
  protected void takeOverSent() {
    leaseRevoked = true;
  }

  // ---- membership changes

  @Override
  protected Optional<ChangeRefused.Reason> checkChange(Input.ChangeMembers change) {
    return rules.objectionTo(change);
  }

  @Override
  protected void startChange(Input.ChangeMembers change) {
    Configuration current = raft.configuration();
    Configuration target = change.target();
    enter(change.id(), current.isOneVoterFrom(target) ? target : current.jointWith(target));
  }

  /// Appends a configuration, which puts it in force (§6). Members that stay are replicated to as
  /// before. For new ones the leader starts from nothing, even if they were members before: they
  /// may have lost their logs.
  private void enter(RequestId id, Configuration next) {
    Configuration current = raft.configuration();
    addPeers(next.members().stream().filter(member -> !current.isMember(member)).toList());
    raft.log().append(raft.term(), new Content.Membership(id, next));
  }

  /// When a joint configuration is committed, the leader appends the one that follows it, even if
  /// an earlier leader has begun the change. When a configuration is committed in which the leader
  /// has no vote, it steps down (§6).
  private void continueChange() {
    ConfigurationHistory.Entry current = raft.log().configurations().inForce();
    if (current.index() > raft.log().commit()) {
      return;
    }
    if (current.configuration().isJoint()) {
      enter(RequestId.NONE, current.configuration().withoutOutgoing());
    } else if (!current.configuration().isVoter(raft.self())) {
      stepDownForSuccessor();
    }
  }

  @Override
  protected long configurationCommittedAt() {
    return raft.log().configurations().inForce().index();
  }

  // ---- what LeaderRole needs of Raft

  @Override
  protected boolean isQuorum(Predicate<NodeId> agrees) {
    return raft.configuration().isQuorum(agrees);
  }

  @Override
  protected RaftMessage quiesceMessage() {
    return new Quiesce(raft.term(), raft.log().last());
  }

  @Override
  protected RaftMessage takeOverMessage(boolean hasWholeLog) {
    return new TimeoutNow(raft.term(), hasWholeLog);
  }

  @Override
  protected void becomeFollower() {
    raft.become(Follower.withoutLeader(raft));
  }
}
