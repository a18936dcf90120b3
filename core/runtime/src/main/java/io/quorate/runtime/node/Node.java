package io.quorate.runtime.node;

import io.quorate.bytes.Parcel;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.EraseResult;
import io.quorate.runtime.Group;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Registers;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.MemberNotice;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.event.EventNames;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.Delays;
import io.quorate.runtime.port.DiskMonitor;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.recovery.ReleaseRecords;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.register.RegisterReplica;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.replica.SharedParts;
import io.quorate.runtime.request.RequestFuture;
import io.quorate.runtime.request.RequestQueue;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// One process of a cluster: its replicas, and the network, disk and time that they share.
///
/// A node has no thread of its own. Its driver calls [#run] when something has happened or is due,
/// always on the same thread. One run takes everything that has arrived since the last, steps each
/// replica concerned once, and then hands out one frame for each peer and one batch of log records.
/// So work that piles up while a disk or a processor is busy is done together, and nothing ever
/// waits for a batch to fill. Requests may be submitted by any thread. Methods are for the driving
/// thread only, unless they say otherwise.
@SuppressWarnings("deprecation") // LogNames is deprecated for users only
public final class Node {
  public final NodeId self;
  public final NodeOptions options;

  private final NodeContext context;
  private final Ports ports;

  /// What this node's log held.
  private final RecoveredState recovery;

  private final NodeLog log;
  private final Writes writes;
  private final Peers peers;
  private final RequestQueue requests;
  private final SharedParts sharedParts;
  private final Replicas replicas = new Replicas();
  private final Scheduler scheduler = new Scheduler();
  private final FileChecks fileChecks = new FileChecks(replicas);
  private final RegisterGroups registers;
  private final Introductions introductions;
  private final AncestryExchange ancestry;
  private final CommitIndexes commitIndexes;
  private final LogCompaction compaction;
  private final Purges purges;
  private final LeaderTransfers transfers;
  private final CoordinatorLog coordinatorLog;
  private final Foundings foundings;
  private final Inbox inbox;
  private final ReleasedFiles releasedFiles;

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
    this.ports = ports;
    this.recovery = recovery;
    this.context = new NodeContext(self, options, ports);
    this.log = NodeLog.create(context, ports.log(), memory, this::areSnapshotsQueued);
    this.writes = log.writes();
    this.peers = Peers.create(context, ports.network(), recovery, log, replicas::notSent);
    this.requests =
        new RequestQueue(
            options.requestsMax(),
            memory.of(Share.COMMANDS),
            options.requestBytesMax(),
            ports.wakeUp());
    this.sharedParts = SharedParts.create(context, ports, log, peers, requests);
    this.registers = new RegisterGroups(context, recovery, log, peers.outbox());
    this.introductions =
        new Introductions(context, recovery, ports.snapshots(), log, peers, replicas);
    this.ancestry = new AncestryExchange(context, ports.network(), recovery, peers, introductions);
    this.commitIndexes = new CommitIndexes(context, log, peers.upgrade());
    this.compaction =
        new LogCompaction(
            context,
            ports.log(),
            recovery,
            log,
            peers,
            replicas,
            registers,
            introductions,
            commitIndexes);
    LogErasure erasure = new LogErasure(context, ports, log, recovery, replicas, compaction);
    this.purges = new Purges(context, ports.log(), log.disk(), replicas, erasure);
    this.transfers = new LeaderTransfers(context, peers.placement(), replicas);
    this.coordinatorLog = new NodeCoordinatorLog(context, log, recovery.coordinator());
    this.releasedFiles = new ReleasedFiles(context, writes, ports.snapshots());
    this.foundings = new Foundings(context, peers.knownPeers());
    this.inbox =
        new Inbox(context, recovery, writes, peers, replicas, registers, ancestry, foundings);
    if (!recovery.dropped().isEmpty()) {
      writes.whenDurable(this::deleteSnapshotsOfDroppedGroups);
    }
  }

  private boolean areSnapshotsQueued() {
    return sharedParts.turns().hasQueue();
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

  /// Names the driving thread. Any other thread that then uses a replica's state gets an error.
  public void setOwner(Thread thread) {
    context.setOwner(thread);
  }

  /// When this run of the node began.
  public long now() {
    return context.now();
  }

  // ---- groups

  /// Makes this node a member of a group. A group that the log does not know is founded with these
  /// voters, or joined if they are [Configuration#UNKNOWN]: then it exists already, and its leader
  /// will add this node. A group that the log knows continues where it was, with the members that
  /// it had. A group that this node has [released][#release] is joined, whatever the founders are.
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
    boolean isReturning = recovery.releases().isAbsent(group);
    ForgottenLog forgotten = recovery.releases().forgotten(group).orElse(ForgottenLog.NONE);
    Configuration firstMembers = isReturning ? Configuration.UNKNOWN : founders;
    Engine engine =
        recovered
            .map(known -> known.log().start(self, kind, options.engineOptions(), forgotten))
            .orElseGet(() -> kind.rejoin(self, options.engineOptions(), firstMembers, forgotten));
    List<LogRecord> beginning =
        recovered
            .map(known -> known.log().newBeginning(log.codec()))
            .orElseGet(() -> List.of(kind.founding(log.codec(), group, firstMembers)));
    Replica.Start start =
        recovered
            .map(known ->
                new Replica.Start(
                    group,
                    kind,
                    engine,
                    known.log().configurations(),
                    known.segments(),
                    known.log().index(),
                    known.snapshot()))
            .orElseGet(() ->
                Replica.Start.founded(group, kind, engine, firstMembers, ports.log().segment()));
    NodeContext replicaContext = context.forReplica(isReturning);
    Replica<S, R> replica =
        new Replica<>(sharedParts.with(replicaContext), start, stateMachine, scheduler::activate);
    recovery.hosted(group);
    if (isReturning) {
      replica.setWaiting(true);
      releasedFiles.whenDeleted(group, () -> endWaiting(replica, beginning));
    } else {
      writes.addAll(beginning);
    }
    replicas.add(replica);
    scheduler.add(replica);
    replica.begin();
    context.report(new NodeEvent.GroupHosted(group));
    Engine.Status begun = engine.status();
    introductions.hosted(group, begun);
    if (!begun.configuration().equals(Configuration.UNKNOWN)) {
      context.report(
          new NodeEvent.MembersChanged(group, begun.configurationIndex(), begun.configuration()));
    }
    peers.knownPeers().groupHosted(group, replica.members());
    if (recovered.isEmpty()) {
      foundings.founded(replica, firstMembers);
    }
    context.wakeUp();
    return new Group<>(replicaContext, peers.placement(), replica);
  }

  private void endWaiting(Replica<?, ?> replica, List<LogRecord> beginning) {
    if (replica.isHosted()) {
      recovery.releases().returned(replica.group());
      writes.addAll(beginning);
      replica.setWaiting(false);
      context.wakeUp();
    }
  }

  /// As [#host(long, EngineKind, Configuration, StateMachine)], with the engine of [NodeOptions].
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long group, Configuration founders, S stateMachine) {
    return host(group, options.engine(), founders, stateMachine);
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
    if (replica.isEmpty()
        && !recovery.groups().contains(group)
        && !recovery.releases().isAbsent(group)) {
      throw new IllegalArgumentException("group %d is not known".formatted(group));
    }
    recovery.drop(group);
    writes.add(log.codec().encodeDropped(group));
    writes.whenDurable(this::deleteSnapshotsOfDroppedGroups);
    replica.ifPresent(dropped -> releasedFiles.delete(group, dropped::hasBackgroundWork));
    left(group, replica);
  }

  /// Records the end of a group of which this node has no replica. A peer that rebuilds its disk
  /// may have had the only replica, and waits until some node says that the group was dropped.
  public void recordDrop(long group) {
    if (!hasDropped(group)) {
      recovery.drop(group);
      writes.add(log.codec().encodeDropped(group));
      context.wakeUp();
    }
  }

  /// Gives up the replica of a group that lives on, hosted or not: its log, files and memory. Its
  /// open requests end as with [#drop]. The group can be [hosted][#host] again at once. After a
  /// crash the replica is there as before, or released.
  ///
  /// @param settledIndex see [Engine#forget]
  /// @return false if nothing was changed: the node has no replica, the replica knows that the
  ///   group needs it or [may have its best log][#mayHaveBestLog], or the cluster version is before
  ///   0.5
  public boolean release(long group, long settledIndex) {
    Optional<ForgottenLog> forgotten = forget(group, settledIndex);
    if (forgotten.isEmpty()
        || !ReleaseRecords.areAllowedAt(clusterVersion())
        || mayHaveBestLog(group)) {
      return false;
    }
    Optional<Replica<?, ?>> replica = replicas.remove(group);
    writes.add(log.codec().encode(recovery.release(group, forgotten.get())));
    releasedFiles.delete(group, () -> replica.filter(Replica::hasBackgroundWork).isPresent());
    left(group, replica);
    return true;
  }

  /// After older copies have resumed, the caller may know of a move that the group itself has
  /// forgotten. So a member keeps its log until the group has decided something since.
  private boolean mayHaveBestLog(long group) {
    Optional<ForgottenLog> forgotten = recovery.releases().forgotten(group);
    if (forgotten.isEmpty() || resumption().isEmpty()) {
      return false;
    }
    return replicas
        .get(group)
        .map(Replica::copy)
        .or(() -> recovery.copy(self, group, WriteFilter.ALL_COMMANDS, 1))
        .filter(copy -> copy.members().isMember(self))
        .filter(copy -> copy.committed().epoch() < forgotten.get().nextEpoch())
        .isPresent();
  }

  private Optional<ForgottenLog> forget(long group, long settledIndex) {
    Optional<Replica<?, ?>> replica = replicas.get(group);
    if (replica.isPresent()) {
      return replica.get().forget(settledIndex);
    }
    ForgottenLog before = recovery.releases().forgotten(group).orElse(ForgottenLog.NONE);
    return recovery
        .group(group)
        .map(RecoveredState.Group::log)
        .flatMap(stored ->
            stored
                .start(self, stored.kind(), options.engineOptions(), before)
                .forget(settledIndex));
  }

  /// The record that drops or releases the group was added.
  private void left(long group, Optional<Replica<?, ?>> replica) {
    replica.ifPresent(scheduler::remove);
    replica.ifPresent(commitIndexes::dropped);
    replica.ifPresent(dropped -> dropped.leave(now()));
    context.report(new NodeEvent.GroupDropped(group));
    peers.knownPeers().groupDropped(group);
    peers.upgrade().groupDropped();
    purges.replicaLeft(group);
    compaction.dropUnneededSegments();
    context.wakeUp();
  }

  /// Removes from all files of this node what is obsolete in its replica of a group, if it has one,
  /// and all data of dropped and released replicas. The groups go on meanwhile.
  public void erase(long group, Consumer<EraseResult> done) {
    context.requireNodeThread();
    if (recovery.isUnhosted(group)) {
      done.accept(EraseResult.UNFINISHED);
    } else {
      purges.erase(group, done);
    }
  }

  /// Whether this node has dropped the group, before or after it was started.
  public boolean hasDropped(long group) {
    return recovery.dropped().contains(group);
  }

  /// The lowest group above a number that this node has dropped.
  public OptionalLong firstDropped(long above) {
    return recovery.dropped().stream()
        .mapToLong(group -> group)
        .filter(group -> group > above)
        .findFirst();
  }

  /// The snapshots of a hosted group are deleted by [ReleasedFiles].
  private void deleteSnapshotsOfDroppedGroups() {
    List<Snapshot> snapshots = recovery.takeDroppedSnapshots();
    if (snapshots.isEmpty()) {
      return;
    }
    context.background(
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
    peers.upgrade().registersHosted(replica.states().acceptors());
    context.report(new NodeEvent.GroupHosted(group));
    return new Registers(requests, options.requestTimeout(), replica);
  }

  private void requireNew(long group) {
    context.requireNodeThread();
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
    context.requireNodeThread();
    requests.take();
    long now = clock.getAsLong();
    context.beginRun(now);
    writes.complete();
    long upgradeDeadline = peers.upgrade().run(now, members());
    introductions.run();
    ancestry.run();
    long deletionDeadline = Math.min(releasedFiles.run(now), purges.run(now));
    requests.enter(now);
    peers.heartbeats().run(now);
    scheduler.expireTimers(now);
    log.disk().run(now);
    boolean hasRoomChanged = peers.placement().updateOwnHealth(now, log.disk().room());
    transfers.run(now);
    if (hasRoomChanged) {
      replicas.all().forEach(Replica::roomChanged);
    }
    do {
      scheduler.forEachReady(this::step);
    } while (writes.passBarriers() || sharedParts.elections().run(now));
    long deadline =
        Math.min(
            fileChecks.run(now),
            Math.min(peers.heartbeats().nextDeadline(), transfers.nextDeadline()));
    scheduler.runMaintenance();
    deadline = Math.min(deadline, Math.min(registers.run(now), upgradeDeadline));
    deadline = Math.min(deadline, sharedParts.elections().nextDeadline());
    compaction.run(now);
    deadline = Math.min(deadline, log.reads().run(now));
    peers.outbox().flush(now);
    deadline = Math.min(deadline, Math.min(commitIndexes.run(now), deletionDeadline));
    // A stall counts from here. From the start of the run, it would include the node's own work.
    submitBatch(writes.hasBatch() ? clock.getAsLong() : now);
    if (scheduler.isStepDue()) {
      context.wakeUp();
    }
    requests.throwWhatCallbacksHaveThrown();
    return Math.min(deadline, scheduler.nextDeadline(now));
  }

  private void submitBatch(long now) {
    if (writes.hasBatch()) {
      peers.marks().addToBatch();
    }
    writes.submit(now);
  }

  private void step(Replica<?, ?> replica) {
    while (replica.isDue() && replica.isHosted()) {
      Engine.Status before = replica.status().engine();
      Engine.Status after = replica.step(now());
      commitIndexes.stepped(replica, before, after);
      if (after.baseIndex() > before.baseIndex()) {
        compaction.logShortened();
      }
    }
  }

  /// A group that has work or a deadline of which this node does not know. There must be none. This
  /// looks at all groups, so it is for the simulator.
  public Optional<Long> findUnqueuedGroup() {
    return scheduler.findUnqueued();
  }

  /// See [Writes#located]. May be called by any thread.
  public void located(List<RecordLocation> locations) {
    writes.located(locations);
  }

  /// All records up to this ticket are durable. May be called by any thread.
  public void durable(long upTo) {
    writes.durable(upTo);
    context.wakeUp();
  }

  /// Gives the log the commit indexes that it lacks. To be called before an orderly [#stop].
  public void writeCommitIndexes() {
    if (commitIndexes.hasUnwritten()) {
      commitIndexes.addToBatch();
      submitBatch(now());
    }
  }

  /// Ends every open request. Nothing is taken any more.
  public void stop() {
    RequestFuture.callOnNodeThread(() -> {
      requests.stop();
      List.copyOf(replicas.all()).forEach(Replica::stop);
      registers.stop();
      purges.stop();
      return true;
    });
  }

  // ---- connections

  /// A frame has arrived from a peer.
  public void received(NodeId from, Parcel frame) {
    inbox.received(from, frame);
  }

  /// Frames can be sent to a peer, which was not so before.
  public void connected(NodeId peer) {
    peers.versions().connected(peer);
    peers.upgrade().askAgain(peer);
    peers.knownPeers().connected(peer);
    ancestry.sendTo(peer);
    compaction.setConnected(peer, true);
    sharedParts.elections().connected(peer);
    replicas
        .all()
        .forEach(replica -> {
          replica.input(new Input.Connected(peer));
          replica.connected(peer);
        });
  }

  /// A connection to or from a peer is lost, and with it an unknown part of what was sent.
  public void disconnected(NodeId peer) {
    foundings.disconnected(peer);
    compaction.setConnected(peer, false);
    peers.upgrade().askAgain(peer);
    replicas.all().forEach(replica -> replica.disconnected(peer));
  }

  /// Whether the leader of a group may still send entries that have been committed.
  public boolean expectsEntries(long time) {
    return replicas.all().stream().anyMatch(replica -> replica.expectsEntries(time));
  }

  // ---- handshakes

  /// See [Introductions#begin].
  public void recordStart(long incarnation, long millis) {
    introductions.begin(incarnation, millis);
  }

  /// See [io.quorate.runtime.NodeHandle#markRestored].
  public void markRestored() {
    introductions.markRestored();
  }

  /// See [Introductions#resumption].
  public OptionalLong resumption() {
    return introductions.resumption();
  }

  public Introduction introductionTo(NodeId peer) {
    return introductions.to(peer);
  }

  /// See [Introductions#objection].
  public Optional<String> checkIntroduction(
      NodeId peer, long incarnation, Introduction said, boolean isDialed) {
    return introductions.objection(peer, incarnation, said, isDialed);
  }

  Optional<String> checkFounders(NodeId peer, Introduction said) {
    return introductions.objectionToFounders(peer, said);
  }

  boolean hasMet(NodeId peer) {
    return peers.knownPeers().hasMet(peer);
  }

  /// See [io.quorate.runtime.peer.KnownPeers#meet].
  public void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict) {
    boolean mayLead = replicas.all().stream().anyMatch(replica -> replica.mayFollow(peer));
    peers.knownPeers().meet(peer, incarnation, mayLead, verdict);
  }

  // ---- members and leaders

  /// See [io.quorate.runtime.peer.KnownPeers#members].
  public Set<NodeId> members() {
    return peers.knownPeers().members();
  }

  /// Whether every group has removed this node, as far as it has applied their logs. While it
  /// [expects more][#expectsEntries], it may have been added again later.
  public boolean isRemoved() {
    return replicas.haveRemovedThisNode();
  }

  /// The addresses that [#locate] has stored, before or after this node was started.
  public Map<NodeId, List<HostPort>> addresses() {
    return peers.knownPeers().addresses();
  }

  public void locate(NodeId peer, List<HostPort> addresses) {
    peers.knownPeers().locate(peer, addresses);
  }

  /// See [io.quorate.runtime.GroupHost#forceRemoval].
  public void forceRemoval(NodeId member, OptionalLong group) {
    long groups = group.orElse(PeerMessage.ForcedRemoval.ALL_GROUPS);
    peers.forcedRemovals().announce(new PeerMessage.ForcedRemoval(groups, member));
  }

  /// See [io.quorate.runtime.GroupHost#isRemovalForced].
  public boolean isRemovalForced(NodeId member, long group) {
    return peers.forcedRemovals().isForced(group, member);
  }

  public void useNames(EventNames names) {
    context.names().use(names);
  }

  /// As the log shows it. Thread-safe.
  String nameOf(NodeId peer) {
    return context.names().of(peer);
  }

  /// Sets which commands count when an older copy compares its disk with this node's.
  public void useWriteFilter(WriteFilter filter) {
    inbox.useWriteFilter(filter);
  }

  /// Sets the listener for the notices of embedded nodes about their members.
  public void onMemberNotice(BiConsumer<NodeId, MemberNotice> listener) {
    inbox.onMemberNotice(listener);
  }

  /// Begins to [transfer][HandOver] the leadership of the groups that this node leads, as far as
  /// another voter could take over at once.
  ///
  /// @return whether one of these groups has no other leader yet; to be asked on the node's thread
  public BooleanSupplier handOver() {
    return transfers.handOver();
  }

  /// See [io.quorate.runtime.GroupHost#useFitness].
  public void useFitness(Fitness.OfReplicas known) {
    peers.placement().useFitness(known);
  }

  /// See [io.quorate.runtime.GroupHost#evacuate].
  public void evacuate() {
    transfers.evacuate();
  }

  // ---- releases

  /// May be called by any thread.
  public ClusterVersion clusterVersion() {
    return peers.upgrade().version();
  }

  /// See [io.quorate.runtime.peer.ClusterUpgrade#members].
  public List<MemberVersion> memberVersions() {
    return peers.upgrade().members();
  }

  public void pinClusterVersion(ClusterVersion version) {
    peers.upgrade().pin(version);
  }

  /// Begins to negotiate the cluster version. Until then it stays as it was stored.
  public void startUpgrade() {
    peers.upgrade().start();
  }

  /// See [io.quorate.runtime.peer.ClusterUpgrade#follow].
  public Optional<String> followClusterVersion(ClusterVersion version) {
    return peers.upgrade().follow(version);
  }

  /// See [io.quorate.runtime.peer.KnownPeers#areAtLeast].
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    return peers.knownPeers().areAtLeast(version, nodes);
  }

  /// See [io.quorate.runtime.peer.PeerVersions#of].
  public int versionOf(NodeId peer) {
    return peers.versions().of(peer);
  }

  /// See [io.quorate.runtime.peer.PeerVersions#isBefore].
  public boolean isBefore(int version, NodeId peer) {
    return peers.versions().isBefore(version, peer);
  }

  // ---- the disk

  /// @param clock that of [#run], which any thread may read
  public DiskMonitor diskMonitor(LongSupplier clock) {
    return new DiskProbes(context, log, peers.marks(), ports.snapshots(), clock);
  }

  /// See [io.quorate.runtime.log.DiskState#stalls].
  public boolean diskStalls() {
    return log.disk().stalls();
  }

  /// May be called by any thread.
  public Delays delays() {
    return context.delays();
  }

  /// See [io.quorate.runtime.log.DiskState#areFilesFull].
  public boolean areFilesFull() {
    return log.disk().areFilesFull();
  }

  /// Runs an action when all that the node has written until now is durable.
  public void whenDurable(Runnable action) {
    writes.whenDurable(action);
  }

  /// The commits of this node's coordinator of classic two-phase commit.
  public CoordinatorLog coordinatorLog() {
    return coordinatorLog;
  }
}
