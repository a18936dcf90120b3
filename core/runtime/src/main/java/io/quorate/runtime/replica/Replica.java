package io.quorate.runtime.replica;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.Write;
import io.quorate.runtime.Attempts;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Purge;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.HeldEntries;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.group.Quiescence;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.EntryIndex;
import io.quorate.runtime.recovery.LogSummary;
import io.quorate.runtime.recovery.RecoveredSnapshot;
import io.quorate.runtime.recovery.SegmentIndex;
import io.quorate.runtime.request.ClientRequests;
import io.quorate.runtime.request.CopyGuard;
import io.quorate.runtime.request.PendingRequests;
import io.quorate.runtime.snapshot.GroupStateFiles;
import io.quorate.runtime.snapshot.OwnCopy;
import io.quorate.runtime.snapshot.ReplicaPurge;
import io.quorate.runtime.snapshot.Snapshots;
import io.quorate.runtime.snapshot.StateDamage;
import io.quorate.runtime.snapshot.StateParts;
import io.quorate.runtime.snapshot.TransferPorts;
import io.quorate.wal.LogRecord;
import io.quorate.wal.snapshot.Snapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One group's engine and state machine on one node, and the requests that wait for them.
///
/// A replica builds its parts, each from those before it, and passes the calls of its node and its
/// clients to them. [EngineDriver] shows how they work together in a step. A replica does not know
/// its node: it leaves messages in the [io.quorate.runtime.peer.Outbox] and records in the
/// [io.quorate.runtime.log.Writes], and tells [whether][#isDue] and [when][#nextDeadline] it needs
/// its next step.
///
/// Owned by the node's thread, except for [#status] and the requests of clients.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
public final class Replica<S extends StateMachine<R>, R> {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /// After so many election timeouts without a message, a replica that has missed some entries does
  /// not expect them any more.
  private static final int SILENCE_WHILE_BEHIND = 10;

  /// A group as the node has found it on its disk, or has just founded it.
  ///
  /// @param configurations first the committed one, then those that may have followed
  /// @param segments which segments of the node's log the group needs
  /// @param entries where its entries are in them
  /// @param snapshot from which the state is loaded
  public record Start(
      long group,
      EngineKind kind,
      Engine engine,
      List<Configuration> configurations,
      SegmentIndex segments,
      EntryIndex entries,
      Optional<RecoveredSnapshot> snapshot) {
    public static Start founded(
        long group, EngineKind kind, Engine engine, Configuration founders, long segment) {
      return new Start(
          group,
          kind,
          engine,
          List.of(founders),
          new SegmentIndex(segment),
          new EntryIndex(),
          Optional.empty());
    }
  }

  private final NodeContext context;
  private final DiskState disk;
  private final KnownPeers knownPeers;
  private final Consumer<Replica<?, ?>> onActivation;
  private final long group;
  private final EngineKind kind;
  private final Engine engine;
  private final S stateMachine;
  private final Mailbox mailbox;
  private final KnownMembers members;
  private final Quiescence quiescence;
  private final KnownLeader leader;
  private final ApplyQueue applyQueue;
  private final HeldEntries heldEntries;
  private final Snapshots snapshots;
  private final StateParts parts;
  private final Outbox outbox;
  private final OwnCopy ownCopy;
  private final CopyGuard copyGuard;
  private final ClientRequests<S, R> requests;
  private final ReplicaConsistencyCheck consistency;
  private final AppliedState<S, R> state;
  private final LogRetention retention;
  private final StoredEntries entries;
  private final Notices notices;
  private final WakeRequests wakeRequests;
  private final ReplicaMonitor monitor;
  private final EngineDriver driver;

  /// See [#setWaiting].
  private boolean isWaiting;

  /// Loads the state machine from the snapshot. The replica does nothing more before [#begin].
  ///
  /// @param onActivation is told when the hosted replica has work, or a new deadline
  public Replica(
      SharedParts shared, Start start, S stateMachine, Consumer<Replica<?, ?>> onActivation) {
    NodeLog log = shared.log();
    Peers peers = shared.peers();
    TransferPorts transfers = shared.transfers();
    this.context = shared.context();
    this.disk = log.disk();
    this.knownPeers = peers.knownPeers();
    this.onActivation = onActivation;
    this.group = start.group;
    this.kind = start.kind;
    this.engine = start.engine;
    this.stateMachine = stateMachine;
    this.mailbox = new Mailbox(this::activate);

    GroupState base =
        GroupState.create(
            context,
            shared.background(),
            log,
            peers,
            group,
            engine,
            start.configurations,
            start.entries,
            mailbox);
    this.members = base.members();
    this.quiescence = base.quiescence();
    this.leader = base.leader();
    this.applyQueue = base.applyQueue();
    this.heldEntries = base.heldEntries();

    Optional<Snapshot> stored = start.snapshot.map(RecoveredSnapshot::stored);
    StateDamage damage =
        new StateDamage(context, transfers.store(), base, stateMachine, this::isAlone);
    this.snapshots =
        new Snapshots(
            context, log, peers, transfers, shared.turns(), base, stateMachine, damage, stored);
    this.parts = new StateParts(context, peers, transfers, base, stateMachine, snapshots);
    this.outbox = peers.outbox();
    this.ownCopy = new OwnCopy(context, base, stateMachine, snapshots);
    this.copyGuard =
        new CopyGuard(context, peers, base, stateMachine.repairsFiles(), ownCopy::check);
    this.requests =
        new ClientRequests<>(
            context,
            log,
            peers,
            base,
            stateMachine,
            shared.queue(),
            snapshots::mustPrecedeNewMembers,
            snapshots::highestSeenIndex,
            copyGuard);
    this.consistency =
        new ReplicaConsistencyCheck(context, peers, base, stateMachine.fingerprintVersion());
    this.state =
        new AppliedState<>(
            context, knownPeers, base, stateMachine, requests, snapshots, parts, consistency);
    start.snapshot.map(RecoveredSnapshot::metadata).ifPresent(state::restored);
    this.retention = new LogRetention(base, snapshots, start.segments);
    this.entries = new StoredEntries(context, log, base, snapshots);
    this.notices = new Notices(context, peers, base);
    this.wakeRequests = new WakeRequests(context, peers, base);
    this.monitor =
        new ReplicaMonitor(context, base, snapshots, consistency, shared.slowQuorumWarnings());
    this.driver =
        new EngineDriver(
            context,
            log,
            peers,
            base,
            kind,
            stateMachine,
            requests,
            snapshots,
            entries,
            consistency,
            state,
            monitor,
            shared.elections());

    stateMachine.useFiles(
        new GroupStateFiles(
            context, transfers.store(), disk, peers.upgrade(), base, damage, snapshots, parts));
    stored.ifPresent(snapshots::restore);
    state.tellTime();
  }

  /// The node hosts the group from now on, and has added its first records to the log.
  public void begin() {
    mailbox.open();
    snapshots.dropFirstEntry();
    snapshots.reportIncompleteFiles();
  }

  /// Whether the replica is between [#begin] and [#leave].
  public boolean isHosted() {
    return mailbox.isOpen();
  }

  /// A replica waits while the files of a released one are deleted. It ignores its peers meanwhile,
  /// so it has nothing to store.
  public void setWaiting(boolean waits) {
    isWaiting = waits;
    wakeRequests.restart(); // it has ignored the responses to earlier ones
    onActivation.accept(this);
  }

  public boolean isWaiting() {
    return isWaiting;
  }

  /// See [Engine#forget].
  public Optional<ForgottenLog> forget(long settledIndex) {
    return engine.forget(settledIndex);
  }

  /// Whether another thread may be using the replica's snapshots.
  public boolean hasBackgroundWork() {
    return context.hasBackgroundWork();
  }

  /// The node has dropped or released the group, and is writing that down.
  public void leave(long now) {
    mailbox.close();
    snapshots.drop();
    heldEntries.close();
    entries.charge();
    disk.setFullFor(group, false);
    applyQueue.drop();
    quiescence.end(now);
    stop();
  }

  /// Ends all requests: the node is stopping.
  public void stop() {
    requests.stop();
  }

  /// A replica that is not hosted gets no step, so it ends the requests that still reach it.
  private void activate() {
    context.requireNodeThread();
    if (isHosted()) {
      onActivation.accept(this);
    } else {
      stop();
    }
  }

  // ---- inputs and steps

  public void receive(NodeId from, PeerMessage.OfGroup message) {
    if (isWaiting) {
      return;
    }
    mailbox.activate();
    switch (message) {
      case PeerMessage.Protocol _ when parts.standsAside() -> {}
      case PeerMessage.Protocol(_, var inner) -> driver.deliver(from, inner);
      case PeerMessage.Forward forward -> requests.commands().forwarded(from, forward);
      case PeerMessage.ForwardRefused refusal -> requests.commands().refusedByLeader(refusal);
      case PeerMessage.SnapshotRequest request ->
          snapshots.requested(from, request, consistency.understands(from));
      case PeerMessage.SnapshotBlock block -> snapshots.arrived(from, block);
      case PeerMessage.SnapshotUnavailable answer -> snapshots.unavailable(from, answer);
      case PeerMessage.StateChecksum checksum -> consistency.receive(from, checksum);
      case PeerMessage.WakeRequest _ -> wakeRequests.received(from);
      case PeerMessage.ChangeCheckRequest request ->
          requests.leaderRequests().checkRequested(from, request);
      case PeerMessage.ChangeCheckResponse(_, var number, var objection) ->
          requests.leaderRequests().answered(number, objection);
      case PeerMessage.CopyCheckRequest request ->
          ownCopy.check(request, response -> outbox.send(from, response));
      case PeerMessage.ChangeHeld held -> copyGuard.heldByLeader(held);
      case PeerMessage.CopyCheckResponse response -> copyGuard.answered(from, response);
      case PeerMessage.StatePartRequest request -> parts.requested(from, request);
      case PeerMessage.StatePart part -> parts.arrived(from, part);
      case PeerMessage.RejoinRequest(_, var number) ->
          requests
              .leaderRequests()
              .rejoinRequested(
                  from, number, areMembersAtLeast(PeerMessage.Version.CLUSTER_VERSION));
      case PeerMessage.Notice(_, var content) -> notices.received(from, content);
      case PeerMessage.RejoinResponse _, PeerMessage.NotMember _ -> {} // of a finished rebuild
    }
  }

  /// Gives an input to the engine with the next step.
  public void input(Input input) {
    mailbox.add(input);
  }

  /// Starts the group's first election without waiting for the timer, unless another node has.
  public void campaign() {
    driver.campaign();
  }

  /// A peer is connected. It may be the source of a snapshot, or the leader.
  public void connected(NodeId peer) {
    snapshots.connected(peer);
    wakeRequests.ask(peer);
  }

  /// A quiescent leader may count this node as a member, although the replica does not know it.
  public void mayBeLeftBehind() {
    if (!isWaiting && wakeRequests.prompt()) {
      mailbox.activate();
    }
  }

  /// These forwarded commands were certainly not sent.
  public void notSent(List<RequestId> commands) {
    requests.commands().notTaken(commands);
  }

  /// The node's log is full, or is so no more.
  public void roomChanged() {
    requests.roomChanged();
  }

  /// Transfers the leadership without a client's request.
  public void transferLeadershipTo(NodeId candidate) {
    LOG.info(
        "{}: transferring the leadership to {}",
        context.names().of(group),
        context.names().of(candidate));
    requests.leaderRequests().beginTransfer(PendingRequests.NONE, candidate);
  }

  /// Does what is due by now, mostly with the next step.
  public void expireTimers(long now) {
    driver.expireTimers(now);
    snapshots.due(now);
    parts.due(now);
    wakeRequests.due(now);
    copyGuard.due(now);
    applyQueue.retryIfDue(now);
    if (consistency.nextDeadline() - now <= 0) {
      mailbox.requestStep();
    }
    requests.expire(now);
  }

  /// When [#expireTimers] has something to do next, at the latest.
  public long nextDeadline() {
    return Math.min(
        Math.min(
            Math.min(driver.nextDeadline(), applyQueue.nextDeadline()),
            Math.min(requests.nextDeadline(), copyGuard.nextDeadline())),
        Math.min(
            Math.min(snapshots.nextDeadline(), parts.nextDeadline()),
            Math.min(consistency.nextDeadline(), wakeRequests.nextDeadline())));
  }

  /// Whether the replica has asked for a step.
  public boolean isDue() {
    return mailbox.isStepDue();
  }

  /// Makes a [step][EngineDriver#step], and returns the engine's status after it.
  public Engine.Status step(long now) {
    driver.step(now);
    ownCopy.proceed();
    return status().engine();
  }

  /// See [StateMachine#runMaintenance].
  public boolean runMaintenance() {
    applyQueue.resumeIfDone();
    return !applyQueue.isBusy() && stateMachine.runMaintenance();
  }

  // ---- for clients; Group describes these methods

  public void submit(
      Object client, Bytes command, boolean idempotent, Consumer<Attempts<R>> reply) {
    requests.commands().submit(client, command, idempotent, reply);
  }

  public <A> void query(
      Consistency level,
      Predicate<S> awaited,
      BiFunction<S, Staleness, A> question,
      Consumer<Outcome<A>> reply,
      Consumer<Throwable> onError) {
    requests.queries().submit(level, awaited, question, reply, onError);
  }

  public void changeMembers(
      Configuration target,
      long basis,
      boolean strict,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    requests.leaderRequests().changeMembers(target, basis, strict, reply);
  }

  public void checkChange(
      Configuration target,
      long basis,
      boolean strict,
      Consumer<Outcome<Optional<ChangeRefused.Reason>>> reply) {
    requests.leaderRequests().checkChange(target, basis, strict, reply);
  }

  public void transferLeadership(
      NodeId target, Consumer<Outcome<Optional<Event.TransferRefused.Reason>>> reply) {
    requests.leaderRequests().transferLeadership(target, reply);
  }

  public void tell(Bytes notice) {
    context.requireNodeThread();
    notices.send(notice);
  }

  public void tell(NodeId member, Bytes notice) {
    context.requireNodeThread();
    notices.send(member, notice);
  }

  public void onNotice(BiConsumer<NodeId, Bytes> listener) {
    notices.listen(listener);
  }

  public void onDisconnect(Consumer<NodeId> listener) {
    notices.listenForDisconnects(listener);
  }

  /// A connection to or from a peer is lost.
  public void disconnected(NodeId peer) {
    input(new Input.Disconnected(peer));
    notices.disconnected(peer);
  }

  public void onStatus(BiConsumer<ReplicaStatus, ReplicaStatus> listener) {
    monitor.listen(listener);
  }

  /// Requests a snapshot and returns true, unless the newest one covers all applied entries.
  public boolean requestSnapshot() {
    boolean isNeeded = snapshots.index() < appliedIndex();
    if (isNeeded) {
      snapshots.request();
    }
    return isNeeded;
  }

  /// See [Snapshots#failure].
  public Optional<IOException> snapshotFailure() {
    return snapshots.failure();
  }

  // ---- questions about the group

  public long group() {
    return group;
  }

  public EngineKind kind() {
    return kind;
  }

  /// The status after the last step. May be called by any thread.
  public ReplicaStatus status() {
    return monitor.status();
  }

  /// See [CopyGuard#held].
  public Optional<HeldChange> heldChange() {
    return copyGuard.held();
  }

  /// See [OwnCopy#isVerifying].
  public boolean isVerifyingCopy() {
    return ownCopy.isVerifying();
  }

  public Engine.Status engineStatus() {
    context.requireNodeThread();
    return engine.status();
  }

  public long appliedIndex() {
    return applyQueue.appliedIndex();
  }

  /// The group's time at the last entry that was applied.
  public long millis() {
    return state.millis();
  }

  /// See [KnownMembers].
  public Set<NodeId> members() {
    return members.members();
  }

  public boolean isRemoved() {
    return members.isRemoved();
  }

  /// Whether the candidate leads the group as far as the replica knows, or no leader is known.
  public boolean mayFollow(NodeId candidate) {
    return !leader.isKnown() || leader.is(candidate);
  }

  public boolean isQuiescent() {
    context.requireNodeThread();
    return quiescence.isQuiescent();
  }

  public List<NodeId> transferCandidates() {
    context.requireNodeThread();
    return engine.transferCandidates();
  }

  /// Whether this replica leads, and another voter is silent or may lack committed entries.
  public boolean leadsLaggingVoter() {
    Engine.Status now = engine.status();
    return now.leads() && transferCandidates().size() < now.configuration().allVoters().size() - 1;
  }

  /// Whether all members are known to understand this version of the peer messages. A node that
  /// joins may not know any member.
  public boolean areMembersAtLeast(int version) {
    return !members.members().isEmpty() && knownPeers.areAtLeast(version, members.members());
  }

  /// Whether the leader may still send entries that have been committed. It sends a removed member
  /// nothing after that knows of its removal, so the replica may never get all that it has heard
  /// of. If a later entry adds this node again, the group may need it to elect that leader.
  public boolean expectsEntries(long now) {
    if (members.isRemoved() && engine.status().configuration().isMember(context.self())) {
      return true;
    }
    Duration silence = context.options().engineOptions().electionTimeout();
    boolean isBehind = engine.announcedCommitIndex() > applyQueue.appliedIndex();
    return leader.hasSentSince(
        now - silence.multipliedBy(isBehind ? SILENCE_WHILE_BEHIND : 1).toNanos());
  }

  /// What this replica knows of the group, for a peer that rebuilds its disk.
  public PeerMessage.ReplicaSummary summary() {
    Engine.Status now = engine.status();
    return new PeerMessage.ReplicaSummary(
        group, kind.name(), engine.epoch(), now.lastIndex(), now.leader(), now.configuration());
  }

  /// Describes the log, and lists no writes.
  public GroupCopy copy() {
    return LogSummary.of(engine)
        .copy(kind.name(), _ -> false, 1, _ -> Collections.emptySortedSet());
  }

  /// Describes the log as it is now. Its last entries are read when the result is called.
  public Consumer<Consumer<LogSummary>> summarize() {
    return entries.summarize();
  }

  private boolean isAlone() {
    return status().engine().configuration().isSoleVoter(context.self());
  }

  // ---- its share of the node's log, memory and disk; see LogRetention and Snapshots

  public LogRetention retention() {
    return retention;
  }

  public long firstNeededSegment() {
    return retention.firstNeededSegment();
  }

  public boolean isSettled() {
    return retention.isSettled();
  }

  /// Gets all entries of the log, or nothing if some cannot be read.
  public void readLog(Consumer<Optional<Write>> done) {
    entries.readAll(done);
  }

  /// Adds the whole log to this segment, or a later one, once more.
  public void writeAgain(Write log, List<LogRecord> records, long segment) {
    entries.write(log, records);
    retention.writtenAgain(segment);
  }

  public Write checkpoint() {
    return engine.checkpoint();
  }

  public boolean hasSnapshot() {
    return snapshots.index() > 0;
  }

  /// See [Snapshots#replayBytes].
  public long replayBytes() {
    return snapshots.replayBytes();
  }

  /// See [Snapshots#bytes].
  public long snapshotBytes() {
    return snapshots.bytes();
  }

  public void shortenReplay() {
    snapshots.shortenReplay();
  }

  public boolean isBeingFetched() {
    return snapshots.isBeingFetched();
  }

  public long fetchedBytes() {
    return snapshots.fetchedBytes();
  }

  public void shortenLog() {
    context.requireNodeThread();
    snapshots.shortenLog();
  }

  public void freeSpace() {
    snapshots.freeSpace();
  }

  public ReplicaPurge purge(Purge.Goal goal, Optional<ReplicaPurge.Extent> erased) {
    return snapshots.purge(goal, erased);
  }

  /// See [Snapshots#totalBytes].
  public long storedBytes() {
    return snapshots.totalBytes();
  }

  public boolean hasStateFiles() {
    return snapshots.hasStateFiles();
  }

  /// Has the state machine read all its files.
  public void checkFiles() {
    applyQueue.betweenCommands(() -> stateMachine.checkFiles(Optional.empty()));
  }
}
