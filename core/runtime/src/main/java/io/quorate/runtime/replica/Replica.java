package io.quorate.runtime.replica;

import io.quorate.memory.Share;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.recovery.RecoveredSnapshot;
import io.quorate.runtime.recovery.SegmentIndex;
import io.quorate.runtime.request.ClientRequests;
import io.quorate.runtime.request.PendingRequests;
import io.quorate.runtime.snapshot.Snapshots;
import io.quorate.wal.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One group's engine and state machine on one node, and the requests that wait for them.
///
/// Whatever happens becomes an [Input] for the engine: a message, a timeout, a command, a completed
/// write. Inputs gather until the node steps the replica. A step gives all of them to the engine at
/// once ([#step]) and carries out the effects that it returns ([#carryOut]): messages, writes and
/// events. Committed entries are applied at once ([AppliedState]).
///
/// An example with a leader of three members. Two puts have arrived since the last step, and a
/// follower's acknowledgement of an earlier entry, 7:
///
/// | | |
/// | --- | --- |
/// | inputs | `Deliver(2, AppendAccepted(7))`, `Propose(put a, put b)` |
/// | effects | `Emit(Committed(7))`, `Send(2, entries 8-9)`, `Send(3, entries 8-9)`, `Persist(entries 8-9)` |
/// | afterwards | entry 7 is applied and its client has the answer; 8 and 9 travel to the followers and to this node's disk at the same time |
///
/// Owned by the node's thread.
///
/// @param <S> the state machine
/// @param <R> what its commands result in
public final class Replica<S extends StateMachine<R>, R> {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /// After so many election timeouts without a message, a replica that has missed some entries does
  /// not expect them any more.
  private static final int SILENCE_WHILE_BEHIND = 10;

  // The parts of the replica. They use each other directly.

  public final long group;
  final Node node;

  /// Only the replica gives it inputs; others may ask it.
  public final Engine engine;

  public final S stateMachine;
  public final AppliedState<S, R> state;
  public final ReplicaConsistencyCheck consistency;
  public final KnownLeader leader;
  public final KnownMembers members;
  public final ClientRequests<S, R> requests;
  public final Snapshots snapshots;

  /// What it needs of the node's log.
  public final LogRetention log;

  /// The memory of its entries.
  public final HeldEntries held;

  public final Notices notices;
  final Quiescence quiescence;
  public final EngineKind kind;
  private final Timers timers;
  private final ReplicaMonitor monitor;
  private final List<Input> inputs = new ArrayList<>();

  /// Another member's snapshot. Its state replaces this replica's if the engine installs it in the
  /// next step.
  private Optional<AppliedState.Fetched> fetched = Optional.empty();

  /// The engine's numbers of its last write, of the last one with commands that were proposed here,
  /// and of the last one that is durable.
  private long lastWrite;

  private long lastProposal;
  private long lastPersisted;

  /// Commands are among the inputs.
  private boolean proposes;

  private boolean due = true;

  /// The group is quiescent, and the checksum after its last entry is not compared yet.
  private boolean awaitsLastChecksum;

  /// @param kind of the engine
  /// @param snapshot the one that the state machine's state has come from, if one has
  /// @param segments where the group's entries are in the node's log
  /// @param members as far as the disk tells
  public Replica(
      Node node,
      long group,
      EngineKind kind,
      Engine engine,
      S stateMachine,
      Optional<RecoveredSnapshot> snapshot,
      SegmentIndex segments,
      KnownMembers members) {
    this.group = group;
    this.node = node;
    this.kind = kind;
    this.engine = engine;
    this.stateMachine = stateMachine;
    this.members = members;
    this.timers = new Timers(node.ports.random());
    this.quiescence = new Quiescence(this);
    this.leader = new KnownLeader(this);
    this.requests = new ClientRequests<>(this, node);
    this.snapshots = new Snapshots(this, node, snapshot.map(RecoveredSnapshot::stored));
    this.consistency = new ReplicaConsistencyCheck(this);
    this.state = new AppliedState<>(this, snapshot.map(RecoveredSnapshot::metadata));
    this.log = new LogRetention(this, segments);
    this.held = new HeldEntries(node.memory.of(Share.LOG).part());
    this.notices = new Notices(this);
    this.monitor = new ReplicaMonitor(this);
  }

  /// The status after the last step. May be called by any thread.
  public ReplicaStatus status() {
    return monitor.status();
  }

  /// Whether all members are known to understand this version of the peer messages. A node that
  /// joins may not know any member.
  public boolean areMembersAtLeast(int version) {
    return !members.members().isEmpty() && node.peers.areAtLeast(version, members.members());
  }

  public Staleness staleness(long now) {
    return new Staleness(
        engine.announcedCommitIndex() - state.appliedIndex(),
        leader.heardAgo(now),
        requests.reads.age(now));
  }

  /// Whether the leader may still send entries that have been committed. It sends a removed member
  /// nothing after that knows of its removal, so the replica may never get all that it has heard
  /// of. If a later entry adds this node again, the group may need it to elect that leader.
  public boolean expectsEntries(long now) {
    if (members.isRemoved() && engine.status().configuration().isMember(node.self)) {
      return true;
    }
    Duration silence = node.options.engineOptions().electionTimeout();
    boolean isBehind = engine.announcedCommitIndex() > state.appliedIndex();
    return leader.hasSentSince(
        now - silence.multipliedBy(isBehind ? SILENCE_WHILE_BEHIND : 1).toNanos());
  }

  // ---- inputs

  /// Has the replica make a step in this run of the node.
  public void requestStep() {
    due = true;
    node.replicas.activate(this);
  }

  /// Whether the replica has asked for a step.
  public boolean isDue() {
    return due;
  }

  /// Gives this to the engine with the next step.
  public void input(Input input) {
    inputs.add(input);
    requestStep();
  }

  /// Gives commands to the engine with the next step.
  public void propose(List<Content> contents) {
    inputs.add(new Input.Propose(contents));
    proposes = true;
  }

  /// A protocol message has arrived. Entries for which there is no room are treated as lost: the
  /// leader sends them again until there is. Messages of another engine are ignored: the peer is
  /// misconfigured.
  public void deliver(NodeId from, Message message) {
    if ((message.carriesEntries() && !hasRoomForEntries()) || isOfAnotherTerm(from, message)) {
      return;
    }
    if (kind.speaks(message)) {
      leader.heard(from);
      input(new Input.Deliver(from, message));
    } else {
      node.peers.warnOfForeignEngine(from, group, kind);
    }
  }

  private boolean hasRoomForEntries() {
    return !node.log.reserveExhausted()
        && !node.writes.hasTooMuch()
        && !node.logMemory.isFullFor(this);
  }

  /// A follower of version 0 does not enter the term of a snapshot's source. If it follows a
  /// deposed leader, it acknowledges everything that the snapshot covers, which may be more than
  /// that leader has.
  private boolean isOfAnotherTerm(NodeId from, Message message) {
    return message instanceof RaftMessage.AppendAccepted(_, var match)
        && node.versions.of(from) == 0
        && match > engine.status().lastIndex();
  }

  /// This write is durable. A follower has nearly always nothing more to do than to send what has
  /// waited for it, which has happened by now.
  private void persisted(long write) {
    lastPersisted = write;
    inputs.add(new Input.Persisted(write));
    if (engine.needsWriteCompletions()) {
      requestStep();
    } else {
      consistency.sendAlong();
    }
  }

  /// Whether commands that were proposed here are not durable here yet.
  public boolean awaitsDisk() {
    return proposes || lastProposal > lastPersisted;
  }

  // ---- time

  /// Does what is due by now, mostly with the next step.
  public void expireTimers(long now) {
    for (Timer timer : timers.expired(now)) {
      input(new Input.Expired(timer));
    }
    snapshots.due(now);
    state.due(now);
    if (consistency.nextDeadline() - now <= 0) {
      requestStep();
    }
    requests.expire(now);
  }

  /// When [#expireTimers] has something to do next, at the latest.
  public long nextDeadline() {
    return Math.min(
        Math.min(Math.min(timers.earliest(), state.nextDeadline()), requests.nextDeadline()),
        Math.min(snapshots.nextDeadline(), consistency.nextDeadline()));
  }

  // ---- one step

  /// Gives all inputs to the engine and carries out what it returns. See the example above.
  public void step(long now) {
    due = false;
    boolean wasMemoryFull = node.logMemory.isFullFor(this);
    requests.commands.route(now);
    boolean proposed = proposes;
    stampProposals(now);
    if (leader.isKnown()) {
      requests.reads.nextBatch(now).ifPresent(number -> inputs.add(new Input.Read(number)));
    }
    leader.step(now);
    monitor.stepBegins(now);

    long appliedBefore = state.appliedIndex();
    boolean wasReplaying = state.isReplaying();
    if (state.complete()) {
      useStateBetweenCommands(now);
    }
    state.continueApplying();
    List<Input> batch = List.copyOf(inputs);
    inputs.clear();
    carryOut(now, engine.step(now, batch));
    lastProposal = proposed ? lastWrite : lastProposal;

    if (node.replicas.hosts(this)) {
      updateQuiescence(now);
    }
    Engine.Status stepped = engine.status();
    requests.leaderRequests.stepped(stepped.epoch());
    fetched.ifPresent(state::passPostponed);
    fetched = Optional.empty(); // installed, or not needed
    requests.queries.answer(now, wasReplaying || state.appliedIndex() > appliedBefore);
    state.takeSnapshotIfDue();
    consistency.compareReceived(now);
    consistency.sendAlong();
    consistency.report(now);
    Engine.Status before = status().engine();
    monitor.stepEnds(stepped, now);
    node.commitIndexes.stepped(this, before, stepped);
    if (stepped.baseIndex() > before.baseIndex()) {
      node.compaction.needsLess();
    }
    held.release(Math.min(stepped.baseIndex(), state.appliedIndex()));
    if (wasMemoryFull && !node.logMemory.isFullFor(this)) {
      requestStep(); // commands may have waited
    }
  }

  /// A command that took long has ended, and the next one may take long as well. Without a turn in
  /// between, queries, snapshots and maintenance would wait as long as such commands arrive.
  private void useStateBetweenCommands(long now) {
    requests.queries.answer(now, true);
    state.takeSnapshotIfDue();
    var _ = stateMachine.runMaintenance();
  }

  /// The last entry may still be being applied when the group becomes quiescent. The checksum waits
  /// for that, but the node has to watch the peers from now on.
  private void updateQuiescence(long now) {
    boolean begins = quiescence.update(engine.livenessDependencies(), now);
    awaitsLastChecksum = begins || (awaitsLastChecksum && quiescence.isQuiescent());
    if (awaitsLastChecksum && !state.isDelayed()) {
      awaitsLastChecksum = false;
      consistency.becameQuiescentAt(state.appliedIndex(), now);
    }
  }

  /// Puts the group's time in front of commands that are proposed here.
  private void stampProposals(long now) {
    if (proposes) {
      proposes = false;
      state.clock().stamp(now).ifPresent(time -> inputs.addFirst(new Input.Propose(List.of(time))));
    }
  }

  // ---- effects

  /// Carries out effects, in order. Those inside a [Effect.Persist] come back here when the write
  /// is durable.
  private void carryOut(long now, List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(var to, var message) -> send(to, message);
        case Effect.Persist persist -> persist(persist);
        case Effect.Emit(var event) -> on(now, event);
        case Effect.Arm(var timer, var atLeast, var atMost) ->
            timers.arm(timer, now, atLeast, atMost);
        case Effect.Disarm(var timer) -> timers.disarm(timer);
      }
    }
  }

  private void persist(Effect.Persist persist) {
    if (!node.replicas.hosts(this)) {
      return; // the log says already that the group is dropped
    }
    List<LogRecord> records = node.codec.encode(group, persist.write());
    if (records.isEmpty() && node.writes.isOverloaded()) {
      return; // only messages would wait, and count as lost: each timeout brings more of them
    }
    node.writes.addAll(records);
    lastWrite = persist.number();
    node.writes.whenDurable(() -> {
      carryOut(node.now(), persist.then());
      persisted(persist.number());
    });
  }

  /// A peer without room for entries would treat them as lost, so they are not sent.
  private void send(NodeId to, Message message) {
    if (!message.carriesEntries() || node.placement.takesEntries(to)) {
      node.outbox.send(to, new PeerMessage.Protocol(group, message));
    }
  }

  private void on(long now, Event event) {
    switch (event) {
      case Event.Committed committed -> {
        node.logMemory.changed(held.add(committed));
        state.apply(committed);
      }
      case Event.ReadConfirmed(var number, var index) -> requests.reads.confirmed(number, index);
      case Event.ReadRefused(var number) -> requests.reads.refused(number);
      case Event.Refused(var contents) -> requests.commands.refusedByEngine(contents);
      case Event.SnapshotNeeded(var source, var atLeast) -> fetchSnapshot(source, atLeast);
      case Event.SnapshotInstalled(var head) -> state.install(head, fetched.orElseThrow());
      case Event.MembersInForce(var index, var configuration) -> {
        node.events.accept(new NodeEvent.MembersChanged(group, index, configuration));
        members.inForce(configuration.members());
        node.peers.membersChanged();
      }
      case Event.ChangeRefused refusal -> requests.leaderRequests.refused(refusal);
      case Event.TransferRefused refusal -> {
        requests.leaderRequests.refused(refusal);
        if (refusal.reason() != Event.TransferRefused.Reason.TRANSFER_UNDER_WAY) {
          leader.transferFailed();
        }
      }
      case Event.Chosen _, Event.NothingChosen _ ->
          throw new IllegalArgumentException("unexpected event of an engine: " + event);
      case Event.Leadership current -> follow(current, now);
    }
    if (requests.reads.hasNextBatch() && leader.isKnown()) {
      requestStep();
    }
  }

  /// A replica that has fallen behind because it executes a long command fetches no snapshot
  /// meanwhile. It could not install them, and would hold the state of each one in memory.
  private void fetchSnapshot(NodeId source, long atLeast) {
    if (!state.isBusy() || !node.logMemory.isFullFor(this)) {
      snapshots.fetch(source, atLeast);
    }
  }

  /// Another epoch has begun, or its leader has become known.
  private void follow(Event.Leadership current, long now) {
    leader.changes(current, now);
    if (leader.isSelf()) {
      state.clock().leadershipBegins(now);
    }
    requests.leaderChanged(current);
    requestStep();
  }

  // ---- members and leaders

  /// Transfers the leadership without a client's request.
  public void transferLeadershipTo(NodeId candidate) {
    LOG.info(
        "{}: transferring the leadership to {}", node.names.of(group), node.names.of(candidate));
    transferLeadership(new Input.TransferLeadership(PendingRequests.NONE, candidate));
  }

  public void transferLeadership(Input.TransferLeadership request) {
    leader.transferBegins(request.target());
    input(request);
  }

  /// Gives a change of the members to the engine with the next step.
  public void changeMembers(Input.ChangeMembers change) {
    if (mustFollowSnapshot(change)) {
      requests.leaderRequests.refused(
          new Event.ChangeRefused(change.id(), ChangeRefused.Reason.CHANGE_UNDER_WAY));
    } else {
      input(change);
    }
  }

  /// The objection to a change of the members now, if this replica leads.
  public Optional<ChangeRefused.Reason> objectionTo(Input.ChangeMembers change) {
    return mustFollowSnapshot(change)
        ? Optional.of(ChangeRefused.Reason.CHANGE_UNDER_WAY)
        : engine.objectionTo(change);
  }

  /// See [Snapshots#mustPrecedeNewMembers].
  private boolean mustFollowSnapshot(Input.ChangeMembers change) {
    return !members.members().containsAll(change.target().members())
        && snapshots.mustPrecedeNewMembers();
  }

  /// A member rebuilds its disk. The leader proposes the present members once more: when that is
  /// committed, the group has decided something without the votes and entries that the member has
  /// lost. Other replicas leave this to the leader.
  ///
  /// The engine is told that the member is disconnected, though the leader may just have heard of
  /// it. So the leader does not count on it when it judges whether the others can decide.
  public void rejoinRequested(NodeId member, long number) {
    if (!engine.status().leads()) {
      return;
    }
    requests.leaderRequests.changeMembers(
        change -> {
          input(new Input.Disconnected(member));
          Engine.Status now = engine.status();
          return new Input.ChangeMembers(
              new RequestId(node.origin, change),
              now.configuration().withoutOutgoing(),
              now.commitIndex(),
              true);
        },
        outcome -> {
          if (outcome instanceof Outcome.Done(var objection, var index)) {
            node.outbox.send(
                member, new PeerMessage.RejoinResponse(group, number, index, objection));
          }
        });
  }

  /// A peer is connected. If this node is about to join the group, the peer may be the leader. The
  /// leader of a quiescent group does not look for new members, and a node without a vote cannot
  /// wake the group by an election. So this sends a request.
  public void connected(NodeId peer) {
    snapshots.connected(peer);
    if (!leader.isKnown() && !engine.status().configuration().isVoter(node.self)) {
      node.outbox.send(peer, new PeerMessage.WakeRequest(group));
    }
  }

  /// What this replica knows of the group, for a peer that rebuilds its disk.
  public PeerMessage.ReplicaSummary summary() {
    Engine.Status now = engine.status();
    return new PeerMessage.ReplicaSummary(
        group, kind.name(), engine.epoch(), now.lastIndex(), now.leader(), now.configuration());
  }

  // ---- the state

  /// Whether this node alone is a quorum, so that no other member has to have the state. May be
  /// called by any thread.
  public boolean isAlone() {
    return status().engine().configuration().isQuorum(node.self::equals);
  }

  /// Runs an action when the state machine is not executing a command on another thread. Does
  /// nothing if the node does not host the group any more.
  public void betweenCommands(Runnable action) {
    if (node.replicas.hosts(this)) {
      state.betweenCommands(action);
      node.replicas.activate(this);
    }
  }

  /// As [#betweenCommands], but also while a long command is paused.
  public void betweenChanges(Runnable action) {
    if (node.replicas.hosts(this)) {
      state.betweenChanges(action);
      node.replicas.activate(this);
    }
  }

  /// A snapshot of another member is durable here.
  ///
  /// @param state makes the state in it the replica's
  /// @param sourceEpoch in which the other member was when it sent the snapshot, if it has said so
  public void fetched(
      SnapshotMetadata metadata, Runnable state, Optional<Engine.Epoch> sourceEpoch) {
    fetched = Optional.of(new AppliedState.Fetched(metadata, state));
    input(new Input.SnapshotReceived(metadata.head(), sourceEpoch));
  }

  /// See [StateMachine#runMaintenance].
  public boolean runMaintenance() {
    state.continuePause();
    return !state.isBusy() && stateMachine.runMaintenance();
  }

  // ---- its end

  /// The node has dropped the group, and is writing that down.
  public void leave(long now) {
    snapshots.drop();
    held.close();
    state.drop();
    quiescence.end(now);
    stop();
  }

  /// Ends all requests: the node is stopping.
  public void stop() {
    requests.stop();
  }
}
