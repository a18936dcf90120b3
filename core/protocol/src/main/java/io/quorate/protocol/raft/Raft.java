package io.quorate.protocol.raft;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event;
import io.quorate.protocol.EvictedEntries;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.leadership.ConfigurationHistory;
import io.quorate.protocol.leadership.NodeContext;
import io.quorate.protocol.leadership.Timeouts;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Committed;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.protocol.raft.RaftMessage.NewerTerm;
import io.quorate.protocol.raft.RaftMessage.PreVote;
import io.quorate.protocol.raft.RaftMessage.Quiesce;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.protocol.raft.RaftMessage.Wake;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// One server of Raft ("In Search of an Understandable Consensus Algorithm", extended version),
/// with pre-vote and check-quorum.
///
/// This class holds the rules that apply to every server (figure 2, "Rules for Servers: All
/// Servers"): terms, votes and changes of role. The rest is in the roles: [Follower],
/// [PreCandidate], [Candidate], [Leader].
public final class Raft implements Engine {
  private final NodeId self;
  private final EngineOptions options;
  private final Timeouts timeouts;
  private final RaftLog log;
  private final RaftEffects effects;
  private final NodeContext context;

  /// The end of the [log that this server has forgotten][ForgottenLog].
  private final EntryId forgottenEnd;

  private Role role;
  private boolean started;
  private Event.Leadership announced = new Event.Leadership(0, Optional.empty());
  private Configuration announcedMembers;
  private long announcedCommitIndex;

  /// This server votes for no other until then, because a leader relies on it. The lease survives a
  /// change of role.
  private OptionalLong leaseGrantedUntil = OptionalLong.empty();

  private long now;

  /// @param state what the server's disk holds
  public Raft(NodeId self, EngineOptions options, RaftState state) {
    this(self, options, state, 0);
  }

  /// The paper keeps the commit index in memory only (figure 2). A server that has stored it
  /// reports the entries up to it in its first step, without a leader.
  ///
  /// @param commitIndex one that this server had before its restart
  public Raft(NodeId self, EngineOptions options, RaftState state, long commitIndex) {
    this(self, options, state, commitIndex, ForgottenLog.NONE);
  }

  /// @param forgotten must be durable before the first message arrives
  public Raft(
      NodeId self,
      EngineOptions options,
      RaftState state,
      long commitIndex,
      ForgottenLog forgotten) {
    this(
        self,
        options,
        state,
        commitIndex,
        forgotten,
        new EvictedEntries(state.base().index(), state.base().term()));
  }

  /// @param evicted further entries of the log, up to the base of `state`
  public Raft(
      NodeId self,
      EngineOptions options,
      RaftState state,
      long commitIndex,
      ForgottenLog forgotten,
      EvictedEntries evicted) {
    this.self = self;
    this.options = options;
    this.timeouts = new Timeouts(options.electionTimeout(), options.heartbeatInterval());
    this.log = new RaftLog(evicted, state.snapshot(), state.entries());
    log.commitTo(commitIndex);
    this.forgottenEnd = new EntryId(forgotten.lastTerm(), forgotten.lastIndex());
    HardState hardState = state.hardState();
    if (hardState.term() < forgotten.nextEpoch()) {
      hardState = new HardState(forgotten.nextEpoch(), Optional.empty());
    }
    this.effects = new RaftEffects(log, hardState);
    this.context =
        new NodeContext(self, options, timeouts, this::now, this::configuration, effects);
    this.announcedMembers = configuration();
    this.role = Follower.atStart(this);
  }

  @Override
  public List<Effect> step(long now, List<Input> inputs) {
    this.now = now;
    if (!started) {
      started = true;
      if (term() > 0) {
        var _ = grantLease(); // it may have granted one before it was restarted
      }
      role.enter();
    }
    for (Input input : inputs) {
      switch (input) {
        case Input.Deliver(var from, RaftMessage message) -> receive(from, message);
        case Input.Deliver(_, var foreign) ->
            throw new IllegalArgumentException("not a message of Raft: " + foreign);
        case Input.Expired(var timer) -> role.expire(timer);
        case Input.Propose(var contents) -> role.propose(contents);
        case Input.ChangeMembers change -> role.change(change);
        case Input.TransferLeadership transfer -> role.transfer(transfer);
        case Input.Read(var number) -> role.read(number);
        case Input.Connected(var peer) -> role.connected(peer);
        case Input.Disconnected(var peer) -> role.disconnected(peer);
        case Input.Unresponsive(var peer) -> role.unresponsive(peer);
        case Input.Snapshotted(var index, var keptEntries) -> {
          log.compact(index, keptEntries);
          role.compacted();
        }
        case Input.EntriesRead(var member, var read) -> {
          if (role instanceof Leader leader) {
            leader
                .findPeer(member)
                .ifPresent(peer -> peer.entriesRead(((RaftWrite) read).entries()));
          }
        }
        case Input.SnapshotReceived(var head, var sourceEpoch) -> install(head, sourceEpoch);
        case Input.Persisted(var number) -> {
          log.persisted(number);
          effects.persisted(number);
          role.persisted();
        }
      }
    }
    role.flush();
    announceMembers();
    announceLeadership();
    return effects.drain();
  }

  @Override
  public Status status() {
    ConfigurationHistory.Entry members = log.configurations().inForce();
    return new Status(
        self,
        role.title(),
        term(),
        role.leader(),
        log.baseIndex(),
        log.lastIndex(),
        log.commit(),
        members.configuration(),
        members.index());
  }

  @Override
  public boolean needsWriteCompletions() {
    return role.needsWriteCompletions();
  }

  @Override
  public Set<NodeId> livenessDependencies() {
    return role.livenessDependencies();
  }

  @Override
  public List<NodeId> leftBehind() {
    return role.leftBehind();
  }

  @Override
  public boolean hasCatchingUpFollower() {
    return role.hasCatchingUpFollower();
  }

  @Override
  public Optional<Round> lastRound() {
    return role.lastRound();
  }

  @Override
  public List<NodeId> supporters() {
    return role.supporters();
  }

  @Override
  public List<NodeId> transferCandidates() {
    return role.transferCandidates();
  }

  @Override
  public long announcedCommitIndex() {
    return Math.max(announcedCommitIndex, log.commit());
  }

  /// A leader of this term, or of an earlier one, has said that the log is committed up to here.
  void commitAnnounced(long index) {
    announcedCommitIndex = Math.max(announcedCommitIndex, index);
  }

  @Override
  public Optional<SnapshotHead> snapshotHead(long index) {
    return Optional.of(log.configurations().at(index).configuration())
        .filter(members -> !members.equals(Configuration.UNKNOWN))
        .map(members -> new SnapshotHead(log.termAt(index), index, members));
  }

  @Override
  public long epochAt(long index) {
    return log.termAt(index);
  }

  @Override
  public void evict(long index) {
    log.evict(index);
  }

  @Override
  public long evictedIndex() {
    return log.evicted();
  }

  @Override
  public long matchIndex(NodeId member) {
    return role.matchIndex(member);
  }

  @Override
  public long lowestMatchIndex() {
    return role.lowestMatchIndex();
  }

  /// If no entry is left, nothing else would tell a start how far the snapshot must reach.
  @Override
  public RaftWrite checkpoint() {
    boolean isEmpty = log.base().index() > 0 && log.lastIndex() == log.base().index();
    Optional<SnapshotHead> restart = isEmpty ? snapshotHead(log.base().index()) : Optional.empty();
    return new RaftWrite(Optional.of(effects.hardState()), restart, List.of());
  }

  @Override
  public RaftWrite retainedLog() {
    List<Entry> entries = log.from(log.evicted() + 1, Long.MAX_VALUE);
    return new RaftWrite(Optional.empty(), Optional.empty(), entries);
  }

  /// A log that is not committed up to `settledIndex` says nothing about the members after it: its
  /// later entries may be those of a deposed leader.
  @Override
  public Optional<ForgottenLog> forget(long settledIndex) {
    boolean isMember =
        log.commit() >= settledIndex
            && log.configurations().possible(log.commit()).stream()
                .anyMatch(each -> each.isMember(self));
    if (isMember || (mayStartElection() && configuration().isSoleVoter(self))) {
      return Optional.empty();
    }
    EntryId last = lastForVotes();
    return Optional.of(new ForgottenLog(term() + 1, last.term(), last.index()));
  }

  /// A server votes as if it still had the entries that it has forgotten.
  private EntryId lastForVotes() {
    return lacksForgottenEntries() ? forgottenEnd : log.last();
  }

  private boolean lacksForgottenEntries() {
    return !log.last().isAtLeastAsUpToDateAs(forgottenEnd);
  }

  /// The last steps of InstallSnapshot (figure 13). If the log contains the snapshot's last entry,
  /// the entries after it stay, and only the commit index changes. Otherwise the whole log is
  /// discarded.
  ///
  /// The last entry may be of an earlier term than the one in which it was committed (§5.4.2), and
  /// only leaders from the latter on are sure to hold it. The source was in that term or a later
  /// one, so this server enters the source's term first. Otherwise it might follow a deposed leader
  /// whose log holds another entry there.
  private void install(SnapshotHead head, Optional<Epoch> sourceEpoch) {
    EntryId last = EntryId.endOf(head);
    long sourceTerm = Math.max(last.term(), sourceEpoch.map(Epoch::number).orElse(0L));
    if (sourceTerm > term()) {
      enter(sourceTerm);
    }
    if (last.index() > log.commit()) {
      if (log.agreesAt(last)) {
        log.commitBySnapshot(last.index());
      } else {
        InvariantViolation.unless(
            !(role instanceof Leader) || sourceEpoch.isEmpty(),
            "%s leads term %d, but its log lacks %s",
            self,
            term(),
            head);
        if (!(role instanceof Follower)) {
          become(Follower.withoutLeader(this)); // it has requested votes with another log
        }
        log.restartAt(head);
        effects.restart(head);
      }
    }
    role.installed();
  }

  private void enter(long newerTerm) {
    effects.change(new HardState(newerTerm, Optional.empty()));
    become(Follower.withoutLeader(this));
  }

  private void receive(NodeId from, RaftMessage message) {
    if (wakesLeader(from, message)) {
      role.wake();
    }
    switch (message) {
      // A request for a pre-vote, and a grant, name a term that no server is in yet.
      case RequestPreVote request -> answer(from, request);
      case PreVote grant when grant.granted() -> role.receive(from, grant);
      // A server that hears its leader ignores elections (§6, last paragraph), unless that leader
      // has
      // asked for this one.
      case RequestVote request
          when request.term() > term()
              && (role.hasActiveLeader() || isBoundByLease())
              && !request.handover() -> {}
      // A removed server that does not know yet that it is removed must not depose the leader.
      case NewerTerm _ when !configuration().isMember(from) -> {}
      case NewerTerm(var newer) when isLearnerOneTermAhead(from, newer) -> startElection(true);
      default -> receiveInTerm(from, message);
    }
  }

  /// A server that returns to the leader which has removed it is [one term ahead][ForgottenLog].
  /// The leader then transfers the leadership to itself, which spares the group an election
  /// timeout.
  private boolean isLearnerOneTermAhead(NodeId server, long itsTerm) {
    return role instanceof Leader
        && itsTerm == term() + 1
        && !configuration().isVoter(server)
        && mayStartElection();
  }

  /// Whether the sender needs heartbeats from a leader that may be quiescent. The sender's term
  /// does not matter: it may have missed the election.
  private boolean wakesLeader(NodeId from, RaftMessage message) {
    return switch (message) {
      case RequestPreVote _, RequestVote _ -> true;
      case Wake _ -> configuration().isMember(from);
      default -> false;
    };
  }

  /// Figure 2, all servers: adopts a newer term, and rejects requests of an older one.
  private void receiveInTerm(NodeId from, RaftMessage message) {
    if (message.term() > term()) {
      enter(message.term());
    }
    if (message.term() < term()) {
      refuse(from, message);
    } else if (message instanceof RequestVote request) {
      answer(from, request);
    } else {
      role.receive(from, message);
    }
  }

  private void refuse(NodeId from, RaftMessage message) {
    switch (message) {
      case RequestVote _ -> send(from, new Vote(term(), false));
      case AppendEntries _, Committed _, Heartbeat _, InstallSnapshot _, Quiesce _, TimeoutNow _ ->
          send(from, new NewerTerm(term()));
      default -> {} // a late answer
    }
  }

  private void answer(NodeId candidate, RequestPreVote request) {
    boolean grants =
        request.term() > term()
            && !role.hasActiveLeader()
            && !isBoundByLease()
            && request.last().isAtLeastAsUpToDateAs(lastForVotes());
    send(candidate, new PreVote(grants ? request.term() : term(), grants));
    if (grants && role instanceof PreCandidate rival) {
      rival.supported(candidate);
    }
  }

  /// Grants one vote per term, to the first candidate whose log is at least as up-to-date as this
  /// one (§5.2, §5.4.1). If the term has a leader, no other server can win it, and the vote is
  /// refused.
  private void answer(NodeId candidate, RequestVote request) {
    Optional<NodeId> vote = effects.hardState().vote();
    boolean free = vote.isEmpty() ? role.leader().isEmpty() : vote.get().equals(candidate);
    boolean grants =
        free
            && request.last().isAtLeastAsUpToDateAs(lastForVotes())
            && (request.handover() || !isBoundByLease());
    if (grants && vote.isEmpty()) {
      effects.change(new HardState(term(), Optional.of(candidate)));
      become(Follower.withoutLeader(this));
    }
    send(candidate, new Vote(term(), grants));
  }

  void become(Role next) {
    if (role instanceof Leader) {
      effects.timer(new Effect.Disarm(Timer.HEARTBEAT));
      effects.timer(new Effect.Disarm(Timer.CHECK_QUORUM));
    }
    role = next;
    role.enter();
  }

  /// A message has shown which server leads the current term (§5.2).
  void follow(NodeId leader, RaftMessage message) {
    become(Follower.of(leader, this));
    role.receive(leader, message);
  }

  /// Enters the next term as a candidate that votes for itself (§5.2).
  ///
  /// @param handover whether the leader of the current term has asked for it
  void startElection(boolean handover) {
    effects.change(new HardState(term() + 1, Optional.of(self)));
    become(new Candidate(this, handover));
  }

  /// Whether this server may start an election: it is a voter, or it was one in the configuration
  /// before the last, and the last may not be committed. Until it is committed, the others may need
  /// entries that only this server holds (thesis §4.2.2). Its own vote does not count in that case.
  boolean mayStartElection() {
    if (lacksForgottenEntries()) {
      return false;
    }
    return log.configurations().possible(log.commit()).stream()
        .anyMatch(each -> each.isVoter(self));
  }

  @Override
  public Optional<Event.ChangeRefused.Reason> objectionTo(Input.ChangeMembers change) {
    return role.objectionTo(change);
  }

  private void announceMembers() {
    ConfigurationHistory.Entry current = log.configurations().inForce();
    if (!current.configuration().equals(announcedMembers)) {
      announcedMembers = current.configuration();
      effects.emitFirst(new Event.MembersInForce(current.index(), current.configuration()));
    }
  }

  private void announceLeadership() {
    if (announced.epoch() != term() || !announced.leader().equals(role.leader())) {
      announced = new Event.Leadership(term(), role.leader());
      effects.emit(announced);
    }
  }

  NodeId self() {
    return self;
  }

  EngineOptions options() {
    return options;
  }

  Timeouts timeouts() {
    return timeouts;
  }

  /// What the shared roles need of this server.
  NodeContext context() {
    return context;
  }

  /// The configuration in force.
  Configuration configuration() {
    return log.configurations().inForce().configuration();
  }

  RaftLog log() {
    return log;
  }

  RaftEffects effects() {
    return effects;
  }

  long term() {
    return effects.hardState().term();
  }

  /// The time of the current step, in nanoseconds.
  long now() {
    return now;
  }

  void send(NodeId to, RaftMessage message) {
    effects.send(to, message);
  }

  /// Sends to every other voter.
  void broadcast(RaftMessage message) {
    context.broadcast(message);
  }

  // ---- leases granted to a leader

  /// Promises to vote for no other server for one election timeout. Returns that time, or zero if
  /// leases are off.
  Duration grantLease() {
    if (options.leases().isEmpty()) {
      return Duration.ZERO;
    }
    leaseGrantedUntil = OptionalLong.of(now + options.electionTimeout().toNanos());
    return options.electionTimeout();
  }

  boolean isBoundByLease() {
    return leaseGrantedUntil.isPresent() && now - leaseGrantedUntil.getAsLong() < 0;
  }

  /// A server bound by a lease starts its election only after that.
  void armElectionTimerAfterLease() {
    Duration bound = Duration.ofNanos(leaseGrantedUntil.orElse(now) - now);
    effects.timer(new Effect.Arm(Timer.ELECTION, bound, bound.plus(options.electionTimeout())));
  }
}
