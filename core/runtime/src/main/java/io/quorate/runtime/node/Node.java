package io.quorate.runtime.node;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Registers;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.event.LogNames;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.recovery.RecoveredSnapshot;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.recovery.SegmentIndex;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.register.RegisterReplica;
import io.quorate.runtime.replica.KnownMembers;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.request.RequestFuture;
import io.quorate.runtime.request.RequestQueue;
import io.quorate.runtime.snapshot.SnapshotTurns;
import io.quorate.runtime.snapshot.TransferPorts;
import io.quorate.wal.LogRecord;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One process of a cluster: its replicas, and the network, disk and time that they share.
///
/// A node has no thread of its own. Its driver calls [#run] when something has happened or is due,
/// always on the same thread. One run takes everything that has arrived since the last, steps each
/// replica concerned once, and then hands out one frame for each peer and one batch of log records.
/// So work that piles up while a disk or a processor is busy is done together, and nothing ever
/// waits for a batch to fill.
///
/// [RequestQueue#submit], [#durable] and [DiskState#stalls] may be called by any thread, everything
/// else on the driving thread only.
@SuppressWarnings("deprecation") // LogNames is deprecated for users only
public final class Node {
  /// Between two steps of the state machines' maintenance. A step takes a fraction of that, so that
  /// the requests on all nodes of a machine hardly wait for it.
  private static final long MAINTENANCE_PAUSE_NANOS = 1_000_000;

  // The parts of the node. Its replicas and their requests use them directly.

  public final NodeId self;
  public final LogNames names = new LogNames();
  public final NodeOptions options;
  public final MemoryAccounts memory;
  public final Ports ports;
  public final Ports.Log log;

  /// Tells subscribers what has happened.
  public final Consumer<NodeEvent> events;

  /// Identifies this run of the process in the requests that it makes: random, and another one
  /// after each start. An even number: the next one is for [commands that may overtake
  /// others][io.quorate.runtime.codec.PeerMessage.Forward#mayOvertake(RequestId)].
  public final long origin;

  /// What this node's log held.
  final RecoveredState recovery;

  public final RequestQueue requests;
  public final Replicas replicas = new Replicas();
  public final RecordCodec codec = new RecordCodec();
  public final Writes writes;
  public final CommitIndexes commitIndexes = new CommitIndexes(this);
  public final DiskState disk;
  public final LogCompaction compaction;
  public final LogMemory logMemory;
  public final KnownPeers peers;
  public final Introductions introductions;
  final Marks marks;

  /// Has the cluster version. It stays as it was stored until the driver starts this part.
  public final ClusterUpgrade upgrade;

  public final PeerVersions versions;
  public final LeaderPlacement placement;
  public final Outbox outbox;
  public final NodeHeartbeats heartbeats;
  public final TransferPorts transfers;
  public final SnapshotTurns snapshotTurns = new SnapshotTurns();

  /// All groups of a node see the same slow network, so it warns of one of them at a time.
  public final RateLimiter slowQuorumWarnings = new RateLimiter(Duration.ofMinutes(1));

  /// The commits of this node's coordinator of classic two-phase commit.
  public final CoordinatorLog coordinatorLog;

  public final Inbox inbox = new Inbox(this);
  final RegisterGroups registers;
  private final FileChecks fileChecks = new FileChecks(replicas);
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private long now;

  /// A node without groups, with [its own accounts][#accountsFor].
  public Node(NodeId self, NodeOptions options, Ports ports, RecoveredState recovery) {
    this(self, options, accountsFor(options), ports, recovery);
  }

  /// A node without groups.
  ///
  /// @param recovery what this node's log held
  public Node(
      NodeId self,
      NodeOptions options,
      MemoryAccounts memory,
      Ports ports,
      RecoveredState recovery) {
    this.self = self;
    this.options = options;
    this.memory = memory;
    this.ports = ports;
    this.log = ports.log();
    this.events = ports.events();
    this.recovery = recovery;
    this.origin = ports.random().nextLong() & ~1L;
    this.requests =
        new RequestQueue(
            options.requestsMax(),
            memory.of(Share.COMMANDS),
            options.requestBytesMax(),
            ports.wakeUp());
    this.writes = new Writes(log, options.requestBytesMax());
    this.disk =
        new DiskState(
            log, writes, options.engineOptions().electionTimeout(), events, ports.wakeUp());
    this.upgrade = new ClusterUpgrade(this);
    this.versions = new PeerVersions(ports.network(), upgrade::version);
    this.placement = new LeaderPlacement(this);
    this.peers = new KnownPeers(this);
    this.marks = new Marks(this);
    this.introductions = new Introductions(this);
    this.outbox = new Outbox(this);
    this.heartbeats = new NodeHeartbeats(options.engineOptions(), outbox);
    this.registers = new RegisterGroups(this);
    this.compaction = new LogCompaction(this);
    this.logMemory = new LogMemory(memory, replicas);
    this.coordinatorLog = new NodeCoordinatorLog(this);
    this.transfers =
        new TransferPorts(
            ports.snapshots(),
            this::background,
            (to, message) -> {
              outbox.send(to, message);
              return true;
            },
            versions,
            this::now,
            names,
            options.engineOptions(),
            ports
                .snapshots()
                .rateLimit()
                .begin(CopyRateLimit.Kind.FETCH, options.snapshots().fetchBytesPerSecond()));
    if (!recovery.dropped().isEmpty()) {
      writes.whenDurable(this::deleteSnapshotsOfDroppedGroups);
    }
  }

  /// The accounts of a node that is not part of a server. Its options limit commands and the log;
  /// the other accounts have no limit in practice. Groups that have little open get a quarter more
  /// than [NodeOptions#requestBytesMax].
  public static MemoryAccounts accountsFor(NodeOptions options) {
    return new MemoryAccounts(
        MemoryTable.ofHeap(Long.MAX_VALUE)
            .with(Share.COMMANDS, options.requestBytesMax() + options.requestBytesMax() / 4)
            .with(Share.LOG, options.snapshots().memoryBytesMax()));
  }

  /// The id of a command that this run of the process proposes or forwards.
  ///
  /// @param mayOvertake see [io.quorate.runtime.codec.PeerMessage.Forward#mayOvertake(RequestId)]
  public RequestId commandId(long number, boolean mayOvertake) {
    return new RequestId(mayOvertake ? origin + 1 : origin, number);
  }

  /// Whether this run of the process has made the request.
  public boolean hasMade(RequestId id) {
    return (id.origin() & ~1L) == origin;
  }

  /// When this run of the node began.
  public long now() {
    return now;
  }

  /// Does some work on another thread, and then hands its result to `done` on the node's thread.
  public <T> void background(Callable<T> work, Consumer<T> done) {
    ports
        .background()
        .run(
            work,
            result -> {
              done.accept(result);
              ports.wakeUp().run();
            });
  }

  /// Stops the node because of a failure. May be called by any thread.
  public void fail(RuntimeException cause) {
    failure.compareAndSet(null, cause);
    ports.wakeUp().run();
  }

  // ---- groups

  /// Makes this node a member of a group. A group that the log does not know is founded with these
  /// voters, or joined if they are [Configuration#UNKNOWN]: then it exists already, and its leader
  /// will add this node. A group that the log knows continues where it was, with the members that
  /// it had.
  ///
  /// If this throws, the node is as it was before.
  ///
  /// @param kind of the engine, the same on all nodes
  /// @throws IllegalArgumentException if this node hosts the group already, or has dropped it
  /// @throws IllegalStateException if another kind of engine has written its log
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, EngineKind kind, Configuration founders, S stateMachine) {
    requireNew(group);
    Optional<RecoveredState.Group> recovered = recovery.group(group);
    Engine engine =
        recovered
            .map(known -> known.log().start(self, kind, options.engineOptions()))
            .orElseGet(() -> kind.found(self, options.engineOptions(), founders));
    List<LogRecord> beginning =
        recovered
            .map(known -> known.log().newBeginning(codec))
            .orElseGet(() -> List.of(kind.founding(codec, group, founders)));
    Optional<RecoveredSnapshot> snapshot = recovered.flatMap(RecoveredState.Group::snapshot);
    Replica<S, R> replica =
        new Replica<>(
            this,
            group,
            kind,
            engine,
            stateMachine,
            snapshot,
            recovered
                .map(RecoveredState.Group::segments)
                .orElseGet(() -> new SegmentIndex(log.segment())),
            new KnownMembers(
                self,
                recovered
                    .map(known -> known.log().configurations())
                    .orElseGet(() -> List.of(founders))));
    stateMachine.useFiles(replica.snapshots.stateFiles());
    snapshot.ifPresent(from -> restore(replica, from.stored()));
    recovery.hosted(group);
    writes.addAll(beginning);
    replicas.add(replica);
    replica.snapshots.dropFirstEntry();
    events.accept(new NodeEvent.GroupHosted(group));
    Engine.Status begun = engine.status();
    introductions.hosted(group, begun);
    if (!begun.configuration().equals(Configuration.UNKNOWN)) {
      events.accept(
          new NodeEvent.MembersChanged(group, begun.configurationIndex(), begun.configuration()));
    }
    peers.membersChanged();
    peers.members().stream().filter(peer -> !peer.equals(self)).forEach(replica::connected);
    ports.wakeUp().run();
    return new Group<>(this, replica);
  }

  /// As [#host(long, EngineKind, Configuration, StateMachine)], with the engine of [NodeOptions].
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, Configuration founders, S stateMachine) {
    return host(group, options.engine(), founders, stateMachine);
  }

  private void restore(Replica<?, ?> replica, Snapshot snapshot) {
    try (InputStream content = ports.snapshots().content(snapshot)) {
      replica.snapshots.load(content, ports.snapshots().files(snapshot)).run();
      replica.state.tellTime();
    } catch (IOException e) {
      replica.snapshots.cannotLoad(snapshot, e);
      throw new UncheckedIOException(
          "the snapshot %s cannot be read: %s"
              .formatted(ports.snapshots().path(snapshot), e.getMessage()),
          e);
    }
  }

  /// The groups that the log knows and that are not hosted yet. The log keeps what they need until
  /// they are hosted or dropped.
  public SortedSet<Long> unhosted() {
    return recovery.groups();
  }

  /// Leaves a group for good, hosted or not, and deletes everything of it. The group must not be
  /// hosted here again, and no other group may get its number. Its open requests end: refused with
  /// [io.quorate.runtime.Outcome.Reason#STOPPED], or unknown. The caller has to know that no other
  /// member needs this one any more.
  ///
  /// @throws IllegalArgumentException if this node does not know the group
  public void drop(long group) {
    Optional<Replica<?, ?>> replica = replicas.remove(group);
    if (replica.isEmpty() && !recovery.groups().contains(group)) {
      throw new IllegalArgumentException("group %d is not known".formatted(group));
    }
    recovery.drop(group);
    writes.add(codec.encodeDropped(group));
    writes.whenDurable(this::deleteSnapshotsOfDroppedGroups);
    replica.ifPresent(commitIndexes::dropped);
    replica.ifPresent(dropped -> dropped.leave(now));
    events.accept(new NodeEvent.GroupDropped(group));
    peers.membersChanged();
    upgrade.groupDropped();
    compaction.needsLess();
    ports.wakeUp().run();
  }

  /// Whether this node has dropped the group, before or after it was started.
  public boolean hasDropped(long group) {
    return recovery.dropped().contains(group);
  }

  /// The snapshots of a hosted group are deleted by its replica
  /// ([io.quorate.runtime.snapshot.Snapshots#drop]).
  private void deleteSnapshotsOfDroppedGroups() {
    List<Snapshot> snapshots = recovery.takeDroppedSnapshots();
    if (snapshots.isEmpty()) {
      return;
    }
    background(
        () -> {
          for (Snapshot snapshot : snapshots) {
            ports.snapshots().delete(snapshot);
            for (FileReference file : snapshot.files()) {
              ports.snapshots().deleteFile(file.name());
            }
          }
          return true;
        },
        _ -> {});
  }

  /// Makes this node an acceptor of a group of write-once registers. A group that the log does not
  /// know is founded with these nodes as acceptors; one that it knows keeps those that it had.
  ///
  /// @throws IllegalArgumentException if this node hosts the group already, or has dropped it
  public Registers hostRegisters(long group, Configuration founders, RegisterLimits limits) {
    requireNew(group);
    RegisterReplica replica = registers.host(group, founders, limits);
    events.accept(new NodeEvent.GroupHosted(group));
    return new Registers(requests, options.requestTimeout(), replica);
  }

  private void requireNew(long group) {
    if (replicas.get(group).isPresent() || registers.hosts(group)) {
      throw new IllegalArgumentException("group %d is hosted already".formatted(group));
    }
    if (hasDropped(group)) {
      throw new IllegalArgumentException("group %d was dropped".formatted(group));
    }
  }

  // ---- one run

  /// Does everything that can be done now.
  ///
  /// @param now monotonic time in nanoseconds, from 0 up
  /// @return when to call again at the latest, in the same time; [Long#MAX_VALUE] for never
  public long run(long now) {
    return run(() -> now);
  }

  /// As [#run(long)], with a clock that is read after the requests have been dequeued. Lease and
  /// staleness checks compare with that time. If it were older than a request, a read could miss
  /// what was acknowledged before it was asked: a process can be paused for long between any two
  /// lines.
  public long run(LongSupplier clock) {
    return RequestFuture.callOnNodeThread(() -> runOnce(clock));
  }

  private long runOnce(LongSupplier clock) {
    requests.take();
    long now = clock.getAsLong();
    this.now = now;
    RuntimeException cause = failure.get();
    if (cause != null) {
      throw cause;
    }
    writes.complete();
    long upgradeDeadline = upgrade.run(now);
    introductions.run();
    requests.enter(now);
    heartbeats.run(now);
    replicas.active().forEach(replica -> replica.expireTimers(now));
    disk.run(now);
    if (placement.run(now, disk.room())) {
      replicas.all().forEach(replica -> replica.requests.roomChanged());
    }
    do {
      stepAll();
    } while (writes.passBarriers());
    long deadline =
        Math.min(
            fileChecks.run(now), Math.min(heartbeats.nextDeadline(), placement.nextDeadline()));
    boolean runsAgain = false;
    for (Replica<?, ?> replica : replicas.active()) {
      boolean hasMore = replica.runMaintenance();
      runsAgain |= hasMore;
      deadline = Math.min(deadline, replica.nextDeadline());
      if (replica.isDue()) {
        ports.wakeUp().run(); // a replica that was stepped after it has asked for that
      } else if (!hasMore && replica.nextDeadline() == Long.MAX_VALUE) {
        replicas.deactivate(replica);
      }
    }
    deadline = Math.min(deadline, Math.min(registers.run(now), upgradeDeadline));
    boolean needsSnapshots = logMemory.run();
    if (compaction.run(now) || needsSnapshots) {
      ports.wakeUp().run();
    }
    outbox.flush(now);
    deadline = Math.min(deadline, commitIndexes.run(now));
    submitBatch();
    if (runsAgain) {
      deadline = Math.min(deadline, now + MAINTENANCE_PAUSE_NANOS);
    }
    requests.throwWhatCallbacksHaveThrown();
    return deadline;
  }

  private void submitBatch() {
    if (writes.hasBatch()) {
      marks.addToBatch();
    }
    writes.submit(now);
  }

  private void stepAll() {
    for (Replica<?, ?> replica : replicas.active()) {
      while (replica.isDue() && replicas.hosts(replica)) {
        replica.step(now);
      }
    }
  }

  /// All records up to this ticket are durable. May be called by any thread.
  public void durable(long upTo) {
    writes.durable(upTo);
    ports.wakeUp().run();
  }

  /// Gives the log the commit indexes that it lacks. To be called before an orderly [#stop].
  public void writeCommitIndexes() {
    if (commitIndexes.hasUnwritten()) {
      commitIndexes.addToBatch();
      submitBatch();
    }
  }

  /// Ends every open request. Nothing is taken any more.
  public void stop() {
    RequestFuture.callOnNodeThread(() -> {
      requests.stop();
      List.copyOf(replicas.all()).forEach(Replica::stop);
      registers.stop();
      return true;
    });
  }

  // ---- connections

  /// Frames can be sent to a peer, which was not so before.
  public void connected(NodeId peer) {
    versions.connected(peer);
    upgrade.askAgain(peer);
    peers.connected(peer);
    replicas
        .all()
        .forEach(replica -> {
          replica.input(new Input.Connected(peer));
          replica.connected(peer);
        });
  }

  /// A connection to or from a peer is lost, and with it an unknown part of what was sent.
  public void disconnected(NodeId peer) {
    upgrade.askAgain(peer);
    replicas.all().forEach(replica -> replica.input(new Input.Disconnected(peer)));
  }

  /// Whether the leader of a group may still send entries that have been committed.
  public boolean expectsEntries(long time) {
    return replicas.all().stream().anyMatch(replica -> replica.expectsEntries(time));
  }
}
