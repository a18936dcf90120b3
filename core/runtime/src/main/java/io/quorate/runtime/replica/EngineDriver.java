package io.quorate.runtime.replica;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.HeldEntries;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.group.Quiescence;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.request.ClientRequests;
import io.quorate.runtime.snapshot.Snapshots;
import io.quorate.wal.LogRecord;
import java.util.List;

/// Steps a replica's engine, and carries out its effects.
///
/// Whatever happens becomes an [Input] for the engine: a message, a timeout, a command, a completed
/// write. Inputs gather in the [Mailbox] until the node steps the replica. A step gives all of them
/// to the engine at once ([#step]) and carries out the effects that it returns ([#carryOut]):
/// messages, writes and events. Committed entries are applied at once ([AppliedState]).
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
final class EngineDriver {
  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final LeaderPlacement placement;
  private final Outbox outbox;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownLeader leader;
  private final KnownMembers members;
  private final Quiescence quiescence;
  private final ApplyQueue applyQueue;
  private final HeldEntries heldEntries;
  private final StoredEntries stored;
  private final EngineKind kind;
  private final StateMachine<?> stateMachine;
  private final ClientRequests<?, ?> requests;
  private final Snapshots snapshots;
  private final ReplicaConsistencyCheck consistency;
  private final AppliedState<?, ?> state;
  private final ReplicaMonitor monitor;
  private final Timers timers;
  private final ElectionTurns.Turn election;

  /// The engine's number of its last write.
  private long lastWrite;

  /// The group is quiescent, and the checksum after its last entry is not compared yet.
  private boolean awaitsLastChecksum;

  /// See [#campaign].
  private boolean campaignsAfterStep;

  EngineDriver(
      NodeContext context,
      NodeLog log,
      Peers peers,
      GroupState base,
      EngineKind kind,
      StateMachine<?> stateMachine,
      ClientRequests<?, ?> requests,
      Snapshots snapshots,
      StoredEntries stored,
      ReplicaConsistencyCheck consistency,
      AppliedState<?, ?> state,
      ReplicaMonitor monitor,
      ElectionTurns elections) {
    this.context = context;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.versions = peers.versions();
    this.knownPeers = peers.knownPeers();
    this.placement = peers.placement();
    this.outbox = peers.outbox();
    this.group = base.group();
    this.engine = base.engine();
    this.mailbox = base.mailbox();
    this.leader = base.leader();
    this.members = base.members();
    this.quiescence = base.quiescence();
    this.applyQueue = base.applyQueue();
    this.heldEntries = base.heldEntries();
    this.stored = stored;
    this.kind = kind;
    this.stateMachine = stateMachine;
    this.requests = requests;
    this.snapshots = snapshots;
    this.consistency = consistency;
    this.state = state;
    this.monitor = monitor;
    this.election = elections.forGroup(group, engine, mailbox);
    this.timers = new Timers(context.random());
  }

  // ---- inputs

  /// A protocol message has arrived. Entries for which there is no room are treated as lost: the
  /// leader sends them again until there is. Messages of another engine are ignored: the peer is
  /// misconfigured.
  void deliver(NodeId from, Message message) {
    if ((message.carriesEntries() && !hasRoomForEntries()) || isOfAnotherTerm(from, message)) {
      return;
    }
    if (kind.speaks(message)) {
      leader.heard(from);
      election.heardFrom(from);
      mailbox.add(new Input.Deliver(from, message));
    } else {
      knownPeers.warnOfForeignEngine(from, group, kind);
    }
  }

  private boolean hasRoomForEntries() {
    return !disk.isReserveExhausted() && !writes.hasTooMuch() && !heldEntries.isFull();
  }

  /// A follower of version 0 does not enter the term of a snapshot's source. If it follows a
  /// deposed leader, it acknowledges everything that the snapshot covers, which may be more than
  /// that leader has.
  private boolean isOfAnotherTerm(NodeId from, Message message) {
    return message instanceof RaftMessage.AppendAccepted(_, var match)
        && versions.of(from) == 0
        && match > engine.status().lastIndex();
  }

  /// This write is durable. A follower has nearly always nothing more to do than to send what has
  /// waited for it, which has happened by now.
  private void persisted(long write) {
    mailbox.persisted(write);
    if (engine.needsWriteCompletions()) {
      mailbox.requestStep();
    } else {
      consistency.sendAlong();
    }
  }

  void expireTimers(long now) {
    long interval = context.options().engineOptions().heartbeatInterval().toNanos();
    if (timers.wasDueBefore(Timer.HEARTBEAT, now - interval)) {
      context.delays().lateHeartbeats().increment();
    }
    for (Timer timer : timers.expired(now)) {
      if (timer == Timer.ELECTION) {
        election.request(now);
      } else {
        mailbox.add(new Input.Expired(timer));
      }
    }
  }

  /// The engine's first step starts the election timer, so the turn is requested after that.
  void campaign() {
    campaignsAfterStep = true;
  }

  long nextDeadline() {
    return timers.earliest();
  }

  // ---- one step

  /// Gives all inputs to the engine and carries out what it returns. See the example above.
  void step(long now) {
    mailbox.beginStep();
    boolean wasMemoryFull = heldEntries.isFull();
    requests.commands().route(now);
    boolean hasProposals = mailbox.hasProposals();
    if (hasProposals) {
      state.clock().stamp(now).ifPresent(mailbox::stamp);
    }
    if (leader.isKnown()) {
      requests.reads().nextBatch(now).ifPresent(mailbox::read);
    }
    leader.step(now);
    election.step(now);
    monitor.stepBegins(now);

    long appliedBefore = applyQueue.appliedIndex();
    boolean wasReplaying = applyQueue.isReplaying();
    if (applyQueue.completeCommand()) {
      useStateBetweenCommands(now);
    }
    applyQueue.continueApplying();
    carryOut(now, engine.step(now, mailbox.takeInputs()));
    if (hasProposals) {
      mailbox.proposalsWritten(lastWrite);
    }

    if (mailbox.isOpen()) {
      updateQuiescence(now);
    }
    Engine.Status stepped = engine.status();
    if (campaignsAfterStep && stepped.epoch() == 0) {
      election.request(now);
    }
    campaignsAfterStep = false;
    requests.leaderRequests().stepped(stepped.epoch());
    snapshots.pendingState().ifPresent(state::passPostponed);
    snapshots.clearPendingState();
    requests.queries().answer(now, wasReplaying || applyQueue.appliedIndex() > appliedBefore);
    state.takeSnapshotIfDue();
    consistency.compareReceived(now);
    consistency.sendAlong();
    consistency.report(now);
    monitor.stepEnds(stepped, now);
    stored.evict(stepped);
    if (wasMemoryFull && !heldEntries.isFull()) {
      mailbox.requestStep(); // commands may have waited
    }
  }

  /// A command that took long has ended, and the next one may take long as well. Without a turn in
  /// between, queries, snapshots and maintenance would wait as long as such commands arrive.
  private void useStateBetweenCommands(long now) {
    requests.queries().answer(now, true);
    state.takeSnapshotIfDue();
    var _ = stateMachine.runMaintenance();
  }

  /// The last entry may still be being applied when the group becomes quiescent. The checksum waits
  /// for that, but the node has to watch the peers from now on.
  private void updateQuiescence(long now) {
    boolean begins = quiescence.update(engine.livenessDependencies(), now);
    awaitsLastChecksum = begins || (awaitsLastChecksum && quiescence.isQuiescent());
    if (awaitsLastChecksum && !applyQueue.isDelayed()) {
      awaitsLastChecksum = false;
      consistency.becameQuiescentAt(applyQueue.appliedIndex(), now);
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
        case Effect.Arm arm -> {
          arm(now, arm);
          cancelExpiry(arm.timer());
        }
        case Effect.Disarm(var timer) -> {
          timers.disarm(timer);
          cancelExpiry(timer);
        }
      }
    }
  }

  private void arm(long now, Effect.Arm arm) {
    if (arm.timer() == Timer.HEARTBEAT && context.options().engineOptions().quiesces()) {
      timers.armInStep(Timer.HEARTBEAT, now, arm.atMost());
    } else {
      timers.arm(arm.timer(), now, arm.atLeast(), arm.atMost());
    }
  }

  private void cancelExpiry(Timer timer) {
    if (timer == Timer.ELECTION) {
      election.withdraw();
    }
  }

  private void persist(Effect.Persist persist) {
    if (!mailbox.isOpen()) {
      return; // the log says already that the group is dropped
    }
    List<LogRecord> records = codec.encode(group, persist.write(), writes::fits);
    if (records.isEmpty() && writes.isOverloaded()) {
      return; // only messages would wait, and count as lost: each timeout brings more of them
    }
    stored.write(persist.write(), records);
    lastWrite = persist.number();
    writes.whenDurable(() -> {
      carryOut(context.now(), persist.then());
      persisted(persist.number());
    });
  }

  /// A peer without room for entries would treat them as lost, so they are not sent.
  private void send(NodeId to, Message message) {
    if (!mailbox.isOpen()) {
      return; // the message has waited for a write while the node left the group
    }
    if (!message.carriesEntries() || placement.takesEntries(to)) {
      outbox.send(to, new PeerMessage.Protocol(group, message));
    }
  }

  private void on(long now, Event event) {
    switch (event) {
      case Event.Committed committed -> {
        heldEntries.add(committed);
        state.apply(committed);
      }
      case Event.ReadConfirmed(var number, var index) -> requests.reads().confirmed(number, index);
      case Event.ReadRefused(var number) -> requests.reads().refused(number);
      case Event.Refused(var contents) -> requests.commands().refusedByEngine(contents);
      case Event.EntriesNeeded need -> stored.needed(need);
      case Event.SnapshotNeeded(var source, var atLeast) -> fetchSnapshot(source, atLeast);
      case Event.SnapshotInstalled(var head) ->
          state.install(head, snapshots.pendingState().orElseThrow());
      case Event.MembersInForce(var index, var configuration) -> {
        context.report(new NodeEvent.MembersChanged(group, index, configuration));
        members.inForce(configuration.members());
        quiescence.membersChanged(members.members(), now);
        knownPeers.membersChanged(group, members.members());
      }
      case Event.ChangeRefused refusal -> requests.leaderRequests().refused(refusal);
      case Event.TransferRefused refusal -> requests.leaderRequests().refused(refusal);
      case Event.Chosen _, Event.NothingChosen _ ->
          throw new IllegalArgumentException("unexpected event of an engine: " + event);
      case Event.Leadership current -> follow(current, now);
    }
    if (requests.reads().hasNextBatch() && leader.isKnown()) {
      mailbox.requestStep();
    }
  }

  /// A replica that has fallen behind because it executes a long command fetches no snapshot
  /// meanwhile. It could not install them, and would hold the state of each one in memory.
  private void fetchSnapshot(NodeId source, long atLeast) {
    if (!applyQueue.isBusy() || !heldEntries.isFull()) {
      snapshots.fetch(source, atLeast);
    }
  }

  /// Another epoch has begun, or its leader has become known.
  private void follow(Event.Leadership current, long now) {
    quiescence.end(now);
    leader.changes(current, now);
    if (leader.isSelf()) {
      state.clock().leadershipBegins(now);
    }
    requests.leaderChanged(current);
    mailbox.requestStep();
  }
}
