package io.quorate.simulator.world;

import io.quorate.bytes.Parcel;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.memory.MemoryAccounts;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.DiskSpace;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.EraseResult;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.port.DiskMonitor;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.simulator.event.Alarm;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.store.KvGroup;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.Wal;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A production node in one process of a machine. As in production, it runs when something has
/// arrived and when its deadline has come.
public final class NodeProcess implements SimulatedProcess, GroupHost {
  private static final Rule DOES_NOT_SPIN = new Rule("NodesDoNotSpin");
  private static final Rule WORK_IS_QUEUED = new Rule("GroupsWithWorkAreQueued");

  /// The maximum number of consecutive runs that ask to run again at once. A node that never stops
  /// to do so would stop the virtual time.
  private static final int IMMEDIATE_RUNS_MAX = 100_000;

  private final Machine machine;
  private final Settings settings;
  private final List<ReplicatedGroup> groups;
  private final BackgroundWork work;
  private final Wal wal;
  private final SimulatedLog log;
  private final MemoryAccounts memory;
  private final Node node;
  private final Alarm alarm;
  private final RecoveredLog recovered;
  private final Optional<Application> application;
  private final GroupRegistry registry;
  private final ClusterVersions versions;
  private final StoredVersion versionAtStart;
  private final boolean isPinned;
  private final RandomGenerator random;
  private final Set<Long> movingGroups = new TreeSet<>();
  private final Map<Long, HostedReplica> hosted = new TreeMap<>();
  private final List<Runnable> exitListeners = new ArrayList<>();

  /// The number of consecutive runs that have asked to run again at once.
  private int immediateRuns;

  private boolean runScheduled;
  private boolean exited;

  /// Gives a member the records of its group on the disk.
  interface RecoveredLog {
    void restore(Member member);
  }

  /// Registers a group of an [Application] when its first founder hosts it.
  interface GroupRegistry {
    /// @param log of the founder, which may have a state to begin with
    ReplicatedGroup register(
        long number, EngineKind engine, Configuration founders, Machine founder, RecoveredLog log);
  }

  /// @param groups all groups, including dropped ones; the list grows
  NodeProcess(
      Machine machine,
      Settings settings,
      List<ReplicatedGroup> groups,
      Ports.Network network,
      RandomGenerator random,
      BackgroundWork work,
      SnapshotStore snapshots,
      Wal wal,
      RecoveredState recovery,
      RecoveredLog recovered,
      Optional<Application> application,
      GroupRegistry registry,
      ClusterVersions versions) {
    this.machine = machine;
    this.settings = settings;
    this.groups = groups;
    this.work = work;
    this.wal = wal;
    this.random = random;
    this.log =
        new SimulatedLog(
            wal, machine, work, settings.sizes().segmentBytes(), this::located, this::durable);
    this.recovered = recovered;
    this.application = application;
    this.registry = registry;
    this.versions = versions;
    this.versionAtStart = recovery.version();
    this.isPinned = versions.pinsNextProcess(machine.id());
    work.attach(this);
    Ports ports = new Ports(network, log, snapshots, work, random, this::scheduleRun);
    this.alarm =
        new Alarm(
            machine::time, (nanos, ring) -> machine.afterOwnTime(nanos, this, ring), this::run);
    NodeOptions usual = settings.nodeOptions(machine.priority());
    NodeOptions options = application.map(its -> its.options(machine.id(), usual)).orElse(usual);
    this.memory = Node.accountsFor(options);
    this.node = new Node(machine.id(), options, memory, ports, recovery);
  }

  /// Hosts the first group at once and learns of the others later. An application hosts its own
  /// groups.
  void start() {
    machine.memberships().all().forEach(recovered::restore);
    versions.onStart(machine, versionAtStart);
    if (isPinned) {
      node.pinClusterVersion(ClusterVersion.INITIAL);
    }
    if (application.isPresent()) {
      application.get().start(this);
    } else {
      host(groups.getFirst());
      if (groups.size() > 1) {
        groupsChanged();
      }
    }
    if (versions.areNegotiated()) {
      node.startUpgrade();
    }
  }

  /// Called when groups were created or dropped. The node learns of it after a while.
  void groupsChanged() {
    machine.afterPropagation(this, this::updateGroups);
  }

  /// Hosts new groups and drops those that no longer exist, as a server does with its catalogue of
  /// keyspaces.
  private void updateGroups() {
    for (ReplicatedGroup group : groups) {
      boolean hosts = hosted.containsKey(group.number());
      if (hosts && group.isDropped()) {
        hosted.remove(group.number());
        group.member(machine).removeReplica();
        node.drop(group.number());
      } else if (isMoving(group)) {
        if (movingGroups.add(group.number())) {
          follow(group, new MovingReplica(this, group, random));
        }
      } else if (!hosts && !group.isDropped() && !node.hasDropped(group.number())) {
        host(group);
      }
    }
    SortedSet<Long> unneeded = node.unhosted();
    groups.stream().filter(NodeProcess::isMoving).forEach(group -> unneeded.remove(group.number()));
    unneeded.forEach(node::drop);
    scheduleRun();
  }

  private static boolean isMoving(ReplicatedGroup group) {
    return !group.isDropped() && !group.placements().isEmpty();
  }

  private void follow(ReplicatedGroup group, MovingReplica replica) {
    if (isMoving(group)) {
      replica.step();
      schedule(Duration.ofMillis(settings.times().heartbeatMillis()), () -> follow(group, replica));
    } else {
      updateGroups();
    }
  }

  void host(ReplicatedGroup group) {
    Member member = group.member(machine);
    Configuration founders =
        group.founders().isMember(id()) ? group.founders() : Configuration.UNKNOWN;
    KvReplica replica =
        new KvReplica(
            this,
            member,
            KvGroup.host(
                ObservedKeys.of(member, settings.upgrade(), group)
                    .withSessions(settings.sessionLimits()),
                sessions ->
                    machine.whileStarting(
                        () -> node.host(group.number(), group.engine(), founders, sessions))));
    hosted.put(group.number(), replica);
    member.setReplica(replica);
    scheduleRun();
  }

  private KvReplica firstGroup() {
    return (KvReplica) Optional.ofNullable(hosted.get(ReplicatedGroup.FIRST)).orElseThrow();
  }

  Duration electionTimeout() {
    return settings.electionTimeout();
  }

  // ---- GroupHost

  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long number, Configuration founders, S stateMachine) {
    return host(number, settings.engineKind(), founders, stateMachine);
  }

  @Override
  public <S extends StateMachine<R>, R> Group<S, R> host(
      long number, EngineKind engine, Configuration founders, S stateMachine) {
    Optional<ReplicatedGroup> known =
        groups.stream().filter(group -> group.number() == number).findFirst();
    if (known.isEmpty() && founders.isMember(id())) {
      known = Optional.of(registry.register(number, engine, founders, machine, recovered));
    }
    Group<S, R> group =
        machine.whileStarting(() -> node.host(number, engine, founders, stateMachine));
    Optional<Member> member = known.map(its -> its.member(machine));
    HostedReplica replica = new HostedReplica(this, member, group);
    hosted.put(number, replica);
    member.ifPresent(its -> its.setReplica(replica));
    scheduleRun();
    return group;
  }

  /// Called when a founder hosts a group. This node may have joined it before.
  void registered(ReplicatedGroup group) {
    recovered.restore(group.member(machine));
    Optional.ofNullable(hosted.get(group.number()))
        .ifPresent(replica -> replica.joinMember(group.member(machine)));
  }

  @Override
  public void drop(long number) {
    hosted.remove(number);
    groups.stream()
        .filter(group -> group.number() == number)
        .forEach(group -> {
          group.drop();
          group.member(machine).removeReplica();
        });
    node.drop(number);
    scheduleRun();
  }

  @Override
  public void recordDrop(long number) {
    node.recordDrop(number);
    scheduleRun();
  }

  @Override
  public boolean release(long number, long settledIndex) {
    boolean isReleased = node.release(number, settledIndex);
    if (isReleased) {
      hosted.remove(number);
      groups.stream()
          .filter(group -> group.number() == number)
          .forEach(group -> group.member(machine).removeReplica());
      machine.addTrace(TraceEvent.Kind.NODE, number, () -> "releases group " + number);
    }
    return isReleased;
  }

  @Override
  public void erase(long group, Consumer<EraseResult> done) {
    node.erase(group, done);
  }

  @Override
  public SortedSet<Long> unhosted() {
    return node.unhosted();
  }

  @Override
  public boolean hasDropped(long number) {
    return node.hasDropped(number);
  }

  @Override
  public OptionalLong firstDropped(long above) {
    return node.firstDropped(above);
  }

  @Override
  public void locate(NodeId peer, List<HostPort> addresses) {
    node.locate(peer, addresses);
  }

  @Override
  public void forceRemoval(NodeId member, OptionalLong group) {
    node.forceRemoval(member, group);
  }

  @Override
  public boolean isRemovalForced(NodeId member, long group) {
    return node.isRemovalForced(member, group);
  }

  @Override
  public void useFitness(Fitness.OfReplicas known) {
    node.useFitness(known);
  }

  @Override
  public void evacuate() {
    node.evacuate();
  }

  @Override
  public void beginHandOver() {
    var _ = node.handOver();
  }

  @Override
  public DiskMonitor diskMonitor() {
    return node.diskMonitor(this::now);
  }

  @Override
  public Map<NodeId, List<HostPort>> addresses() {
    return node.addresses();
  }

  @Override
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    return node.areAtLeast(version, nodes);
  }

  /// See [io.quorate.runtime.NodeHandle#markFoundedAt].
  @SuppressWarnings("exports") // for the simulator of servers
  public void markFoundedAt(ClusterVersion version) {
    versions.onFounded(version);
    var _ = node.followClusterVersion(version);
  }

  @Override
  public ClusterVersion clusterVersion() {
    return node.clusterVersion();
  }

  @Override
  public List<MemberVersion> memberVersions() {
    return node.memberVersions();
  }

  @Override
  public DiskSpace diskSpace() {
    return machine.disk().space();
  }

  @Override
  public CoordinatorLog coordinatorLog() {
    return node.coordinatorLog();
  }

  @Override
  public long now() {
    return machine.time();
  }

  /// Runs an action on the node's thread.
  public void execute(Runnable action) {
    machine.schedule(this, action);
  }

  /// Reads something on another thread, as servers do for their clients.
  ///
  /// @param done gets nothing if the disk cannot be read
  public <T> void readInBackground(Supplier<T> read, Consumer<Optional<T>> done) {
    work.run(
        () -> {
          try {
            return Optional.of(read.get());
          } catch (LostValueException | UnavailableValueException | UncheckedIOException _) {
            return Optional.<T>empty();
          }
        },
        done);
  }

  /// Runs a task at once, as if another thread did: it may wait for the disk. While reads are slow
  /// or hang, it gets a thread that can block.
  public void runAsReader(Runnable task) {
    if (machine.pace().reads().delaysNext()) {
      work.runAsReader(task);
    } else {
      machine.whileReading(task);
    }
  }

  /// Runs an action on the node's thread after this time on the machine's clock.
  public void schedule(Duration delay, Runnable action) {
    machine.afterOwnTime(delay.toNanos(), this, action);
  }

  /// The protocol of groups that are hosted without one.
  public EngineName engine() {
    return settings.engine();
  }

  /// Whether every group has removed this node.
  public boolean isRemoved() {
    return node.isRemoved();
  }

  // ---- state

  /// Its replica of the first group.
  public KvGroup group() {
    return firstGroup().group();
  }

  public Machine machine() {
    return machine;
  }

  /// The status of its replica of the first group.
  public ReplicaStatus status() {
    return firstGroup().status();
  }

  @Override
  public NodeId id() {
    return machine.id();
  }

  @Override
  public long incarnation() {
    return wal.identity().incarnation();
  }

  MemoryAccounts memory() {
    return memory;
  }

  /// The number of the node's background tasks that have not ended.
  int backgroundTasks() {
    return work.nodeTaskCount();
  }

  SimulatedLog log() {
    return log;
  }

  @Override
  public boolean hasExited() {
    return exited;
  }

  /// Adds a listener that runs when the process exits.
  public void onExit(Runnable listener) {
    exitListeners.add(listener);
  }

  public void removeExitListener(Runnable listener) {
    exitListeners.remove(listener);
  }

  @Override
  public void receive(NodeId from, Parcel frame) {
    node.received(from, frame);
    scheduleRun();
  }

  @Override
  public void connected(NodeId peer) {
    machine.schedule(
        this,
        () -> {
          node.connected(peer);
          scheduleRun();
        });
  }

  @Override
  public void disconnected(NodeId peer) {
    machine.schedule(
        this,
        () -> {
          node.disconnected(peer);
          scheduleRun();
        });
  }

  @Override
  public void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict) {
    machine.schedule(this, () -> node.meet(peer, incarnation, verdict));
  }

  private void located(List<RecordLocation> locations) {
    node.located(locations);
  }

  private void durable(long ticket) {
    if (!log.durableVersion().equals(StoredVersion.INITIAL)) {
      versions.onDurable(id(), log.durableVersion());
    }
    node.durable(ticket);
  }

  private void scheduleRun() {
    if (!runScheduled) {
      runScheduled = true;
      machine.schedule(this, this::run);
    }
  }

  private void run() {
    runScheduled = false;
    long now = machine.time();
    Set<NodeId> members = versions.mayRise() ? members() : Set.of();
    long deadline = node.run(now);
    if (versions.mayRise()) {
      List<NodeId> throughout = members().stream().filter(members::contains).toList();
      versions.onReached(id(), log.submittedVersion().reached(), throughout);
    }
    immediateRuns = deadline <= now ? immediateRuns + 1 : 0;
    if (immediateRuns > IMMEDIATE_RUNS_MAX) {
      throw DOES_NOT_SPIN.broken("node %s runs forever at the same time %d".formatted(id(), now));
    }
    requireWorkIsQueued();
    hosted.values().forEach(HostedReplica::checkStatus);
    alarm.set(deadline);
  }

  private void requireWorkIsQueued() {
    Optional<Long> group = node.findUnqueuedGroup();
    if (group.isPresent()) {
      throw WORK_IS_QUEUED.broken(
          "node %s has neither queued group %d, which has work, nor set its timer"
              .formatted(id(), group.get()));
    }
  }

  /// The members of all hosted groups.
  private Set<NodeId> members() {
    Set<NodeId> members = new TreeSet<>();
    hosted
        .values()
        .forEach(each -> members.addAll(each.status().engine().configuration().members()));
    return members;
  }

  boolean isPinned() {
    return isPinned;
  }

  /// See [Node#writeCommitIndexes].
  void writeCommitIndexes() {
    node.writeCommitIndexes();
  }

  /// Ends the process. In an orderly exit the node answers open requests; otherwise they get no
  /// answer.
  void exit(boolean orderly) {
    exited = true;
    if (orderly) {
      node.stop();
    }
    List.copyOf(exitListeners).forEach(Runnable::run);
  }
}
