package io.quorate.simulator.world;

import io.quorate.bytes.system.Age;
import io.quorate.kv.HashResult;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.EntryId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.recovery.Storage;
import io.quorate.simulator.event.EventQueue;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.RandomStreams;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.store.KvStateMachine;
import io.quorate.wal.Disk;
import io.quorate.wal.Identity;
import io.quorate.wal.Wal;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/// A simulated cluster: its machines, the network between them, and the groups that the nodes host.
/// Everything random comes from one seed.
public final class World {
  static final long CLUSTER = 77;

  /// The number of the second group. Others follow.
  private static final long OTHER_GROUPS = 1000;

  private final Settings settings;
  private final RandomStreams streams;
  private final EventQueue queue = new EventQueue();
  private final Trace trace;
  private final Observers observers;
  private final Configuration members;
  private final Network network;
  private final ClusterVersions versions;
  private final List<Machine> machines = new ArrayList<>();
  private final List<ReplicatedGroup> groups = new ArrayList<>();
  private final Optional<Application> application;
  private final Age age;
  private boolean isFounded;
  private boolean healed;

  /// Creates a cluster with one group.
  ///
  /// @param complete whether to describe all events in the trace
  /// @param observers of the group and of the machines
  public World(
      long seed,
      int nodes,
      Settings settings,
      boolean complete,
      List<? extends Observer> observers) {
    this(seed, nodes, settings, complete, observers, Optional.empty());
    add(ReplicatedGroup.FIRST, settings.engineKind(), members, this.observers);
  }

  /// Creates a cluster whose nodes run an application, which decides what groups exist.
  public World(long seed, int nodes, Settings settings, boolean complete, Application application) {
    this(seed, nodes, settings, complete, List.of(), Optional.of(application));
  }

  private World(
      long seed,
      int nodes,
      Settings settings,
      boolean complete,
      List<? extends Observer> observers,
      Optional<Application> application) {
    this.application = application;
    this.settings = settings;
    this.age = Age.of(settings.ageSeed());
    boolean isAtStart = application.isPresent() && settings.upgrade() == Settings.Upgrade.NONE;
    this.versions =
        new ClusterVersions(
            isAtStart ? Settings.Upgrade.AT_START : settings.upgrade(),
            () -> queue.after(0, this::removePins));
    this.streams = new RandomStreams(seed);
    this.trace = new Trace(queue, complete);
    this.observers = new Observers(observers);
    this.network = new Network(queue, trace, streams.next("network"), this.observers);
    this.members =
        Configuration.of(LongStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList());
    for (NodeId id : members.voters()) {
      Machine machine =
          new Machine(
              id,
              queue,
              trace,
              streams.next("machine " + id),
              network,
              this::startProcess,
              this.observers);
      machine.setClocks(age);
      machines.add(machine);
    }
    network.linkAll(machines);
  }

  private ReplicatedGroup add(
      long number, EngineKind engine, Configuration founders, Observers all) {
    ReplicatedGroup group =
        new ReplicatedGroup(
            number,
            engine,
            founders,
            application.isPresent(),
            isFounded ? Age.YOUNG.revision() : age.revision());
    for (Machine machine : machines) {
      Member member = new Member(machine, group, all);
      group.add(member);
      machine.memberships().add(member);
    }
    groups.add(group);
    return group;
  }

  // ---- time and changes

  /// From now on messages, syncs and background tasks take no time, so that a test can count
  /// messages and compare times exactly.
  public void removeDelays() {
    network.setConditions(NetworkConditions.lossless(0, 0, true));
    machines.forEach(machine -> machine.pace().removeRandomDelays());
  }

  public void start() {
    if (!isFounded && !age.isYoung()) {
      Map<NodeId, MemoryDisk> disks =
          application.map(Application::oldDisks).orElseGet(this::oldDisks);
      disks.forEach((id, disk) -> machine(Math.toIntExact(id.value())).disk().replace(disk));
    }
    isFounded = true;
    machines.forEach(Machine::start);
  }

  private Map<NodeId, MemoryDisk> oldDisks() {
    Map<NodeId, MemoryDisk> disks = new LinkedHashMap<>();
    for (NodeId id : members.voters()) {
      OldDisk disk = new OldDisk(this, id, members);
      groups.stream().filter(group -> group.founders().isMember(id)).forEach(disk::addKeyspace);
      disks.put(id, disk.finish());
    }
    return disks;
  }

  public void advance(Duration time) {
    queue.runUntil(queue.now() + time.toNanos());
  }

  /// Runs an action after this time.
  public void after(long nanos, Runnable action) {
    queue.after(nanos, action);
  }

  /// Adds a fault to the trace.
  public void announce(String what) {
    trace.add(TraceEvent.Kind.FAULT, 0, what);
  }

  /// Ends all faults and starts all machines that can start.
  public void heal() {
    healed = true;
    groups.forEach(group -> group.placements().clear());
    network.heal();
    machines.forEach(Machine::heal);
    machines.stream().filter(machine -> machine.diskLoss().isEmpty()).forEach(Machine::start);
  }

  /// Stops all processes and replaces all disks. Then the machines start and found a new cluster,
  /// which has nothing in common with the former one but its addresses.
  ///
  /// @param disks those that are not empty, for example because a backup was restored to them
  public void foundAnew(Map<NodeId, MemoryDisk> disks) {
    announce("the cluster is %s".formatted(disks.isEmpty() ? "founded anew" : "restored"));
    machines.forEach(Machine::stop);
    groups.clear();
    network.forgetAll();
    versions.clear();
    machines.forEach(machine ->
        machine.beginAnew(Optional.ofNullable(disks.get(machine.id())).orElseGet(MemoryDisk::new)));
    start();
  }

  /// Whether all faults have ended.
  public boolean isHealed() {
    return healed;
  }

  /// Waits until the replicas of an idle group have caught up and can read all values, and tells
  /// observers their hashes. These come from the very reads that succeed: a cache may hide damage
  /// from one read and not from the next.
  public void awaitIdle(ReplicatedGroup group, Duration atMost) {
    await("DamageIsRepaired", atMost, () -> group.isConverged() && reportIdle(group));
  }

  /// @return false if a value cannot be read
  private static boolean reportIdle(ReplicatedGroup group) {
    Map<Member, HashResult> hashes = new LinkedHashMap<>();
    for (Member member : group.healthy()) {
      Optional<HashResult> hash = member.replica().orElseThrow().hash();
      if (hash.isEmpty()) {
        return false;
      }
      hashes.put(member, hash.get());
    }
    group.tell(each -> each.onIdle(hashes));
    return true;
  }

  /// Creates a group. Each running node founds or joins it when it learns of it.
  ///
  /// @param founders the number of first voters, taken from the healthy nodes
  public ReplicatedGroup create(
      EngineName engine, int founders, List<? extends Observer> observers) {
    List<NodeId> able =
        (healthy().isEmpty() ? machines : healthy()).stream().map(Machine::id).toList();
    ReplicatedGroup group =
        add(
            Math.max(OTHER_GROUPS, age.id()) + groups.size(),
            EngineKind.of(engine),
            Configuration.of(able.subList(0, Math.min(founders, able.size()))),
            new Observers(observers));
    group.members().stream()
        .filter(member -> member.machine().node().isPresent())
        .forEach(member -> member.onStart(EntryId.NONE, List.of()));
    notifyGroupsChanged();
    return group;
  }

  private ReplicatedGroup registerGroup(
      long number,
      EngineKind engine,
      Configuration founders,
      Machine founder,
      NodeProcess.RecoveredLog log) {
    List<Observer> all = application.orElseThrow().observers(engine.name());
    ReplicatedGroup group = add(number, engine, founders, new Observers(all));
    for (Machine machine : machines) {
      if (machine.node().isPresent()) {
        machine.node().get().registered(group);
      } else if (machine == founder) {
        log.restore(group.member(machine)); // its process is starting
      }
    }
    return group;
  }

  /// Drops a group. Each node drops its replica when it learns of it.
  public void drop(ReplicatedGroup group) {
    group.drop();
    notifyGroupsChanged();
  }

  private void notifyGroupsChanged() {
    machines.stream()
        .flatMap(machine -> machine.node().stream())
        .forEach(NodeProcess::groupsChanged);
  }

  /// Asks the leaders of all groups to change the members.
  public void changeMembers(Configuration target) {
    groups.forEach(group -> group.changeMembers(target));
  }

  /// Moves all groups but the first to these voters, until all faults end. Other nodes release
  /// their replicas. An application places its groups itself.
  public void move(Configuration voters) {
    if (application.isEmpty()) {
      groups.stream().skip(1).forEach(group -> group.placements().move(voters, members));
      notifyGroupsChanged();
    }
  }

  /// Asks the leaders of all groups for several changes, without waiting in between.
  public void changeMembersAtOnce(List<Configuration> targets) {
    groups.forEach(group -> group.changeMembersAtOnce(targets));
  }

  /// Asks the leaders of all groups to transfer their leadership.
  public void transferLeadership(Machine target) {
    groups.forEach(group -> group.transferLeadership(target.id()));
  }

  /// Advances the time until a condition holds.
  ///
  /// @param what the name of the rule that is broken if it does not hold in time
  public void await(String what, Duration atMost, BooleanSupplier condition) {
    await(what, atMost, condition, () -> "the condition did not hold within " + atMost);
  }

  /// As [#await(String, Duration, BooleanSupplier)].
  ///
  /// @param missing says what has not happened, when the time is up
  public void await(
      String what, Duration atMost, BooleanSupplier condition, Supplier<String> missing) {
    await(what, atMost, condition, missing, () -> false);
  }

  /// As [#await(String, Duration, BooleanSupplier)], for a condition that may need snapshots. Their
  /// time grows with their size, so the limit begins anew whenever a transfer advances.
  public void awaitTransfers(
      String what, Duration atMost, List<ReplicatedGroup> groups, BooleanSupplier condition) {
    await(
        what,
        atMost,
        condition,
        () -> "the condition did not hold, and no snapshot advanced, within " + atMost,
        new TransferProgress(groups));
  }

  private void await(
      String what,
      Duration atMost,
      BooleanSupplier condition,
      Supplier<String> missing,
      BooleanSupplier hasAdvanced) {
    long deadline = queue.now() + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      if (hasAdvanced.getAsBoolean()) {
        deadline = queue.now() + atMost.toNanos();
      } else if (queue.now() >= deadline) {
        throw new Rule(what).broken(missing.get());
      }
      advance(Duration.ofMillis(1));
    }
  }

  /// Ends the simulation, whatever is in progress.
  public void discard() {
    machines.forEach(Machine::discard);
  }

  /// Creates another independent source of random numbers.
  public RandomGenerator newRandom(String name) {
    return streams.next(name);
  }

  // ---- state

  public List<Machine> machines() {
    return machines;
  }

  /// @param number from 1
  public Machine machine(int number) {
    return machines.get(number - 1);
  }

  public Network network() {
    return network;
  }

  public Trace trace() {
    return trace;
  }

  /// The age of the machines, and of the groups that exist from the start.
  @SuppressWarnings("exports") // for the simulator of servers
  public Age age() {
    return age;
  }

  public Settings settings() {
    return settings;
  }

  /// A configuration with all nodes as voters.
  public Configuration allNodes() {
    return members;
  }

  /// The first group.
  public ReplicatedGroup group() {
    return groups.getFirst();
  }

  public long events() {
    return queue.executed();
  }

  public Duration time() {
    return Duration.ofNanos(queue.now());
  }

  /// The machines with healthy disks; see [Machine#isHealthy].
  public List<Machine> healthy() {
    return machines.stream().filter(Machine::isHealthy).toList();
  }

  /// The machines whose disk is damaged and not rebuilt yet.
  public List<Machine> rebuilding() {
    return machines.stream().filter(Machine::isRebuilding).toList();
  }

  /// See [ReplicatedGroup#isConverged], of the first group.
  public boolean isConverged() {
    return group().isConverged();
  }

  /// The leader of the first group.
  public Optional<Machine> leader() {
    return groups.stream().findFirst().flatMap(ReplicatedGroup::leader).map(Member::machine);
  }

  /// The highest term with a leader in the first group.
  public Optional<Long> term() {
    return group().term();
  }

  /// Whether another healthy member of every group has no damaged values.
  public boolean hasIntactCopyWithout(Machine machine) {
    return groups.stream()
        .allMatch(group -> group.isDropped() || group.hasIntactCopyWithout(machine));
  }

  /// Whether a peer has dropped entries of the first group that this machine needs.
  public boolean needsSnapshot(Machine machine) {
    long last = group().member(machine).status().map(Engine.Status::lastIndex).orElse(0L);
    return group().members().stream()
        .flatMap(member -> member.status().stream())
        .anyMatch(status -> status.baseIndex() > last);
  }

  /// Whether every group keeps a quorum without this machine.
  public boolean canDecideWithout(Machine machine) {
    return groups.stream().allMatch(group -> group.isDropped() || group.canDecideWithout(machine));
  }

  /// As [#canDecideWithout], if no process is restarted: it could find damage on its disk.
  public boolean canGoOnWithout(Machine machine) {
    return groups.stream()
        .allMatch(
            group -> group.isDropped() || group.canDecideWithout(machine, Machine::isHealthy));
  }

  /// Whether the cluster can detect that this machine has lost its disk.
  ///
  /// A peer that has never met the machine would accept it as a new one. And if a quorum of a
  /// group's founders came back without disks, they would found the group again.
  public boolean canReturnWithoutDisk(Machine machine) {
    return network.isKnownToAll(machine)
        && groups.stream()
            .allMatch(group -> group.isDropped() || group.keepsFounderQuorumWithout(machine));
  }

  // ---- processes

  /// Restarts pinned processes, as an operator does. They were no members when the cluster version
  /// rose, and would stop when they learn of it.
  private void removePins() {
    for (Machine machine : machines) {
      if (machine.node().filter(NodeProcess::isPinned).isPresent()) {
        machine.kill();
        machine.start();
      }
    }
  }

  private SimulatedProcess startProcess(Machine machine, BackgroundWork work) {
    Disk disk = work.disk();
    Identity identity =
        new Identity(
            CLUSTER,
            machine.id().value(),
            Wal.exists(disk) ? 0 : streams.next("disk " + machine.id()).nextLong());
    Map<Long, List<NodeRecord>> records = new HashMap<>();
    try {
      return switch (Storage.open(
          disk,
          work.openSnapshots(),
          identity,
          settings.logOptions(work.ofLog()),
          settings.sizes().snapshotBytes() / 4,
          record ->
              records
                  .computeIfAbsent(record.group(), _ -> new ArrayList<>())
                  .add(RecordCodec.decode(record)))) {
        case Storage.Intact sound -> newNode(machine, work, sound, records);
        case Storage.Damaged(var damage) -> newRebuild(machine, work, damage);
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private NodeProcess newNode(
      Machine machine,
      BackgroundWork work,
      Storage.Intact found,
      Map<Long, List<NodeRecord>> records) {
    RecoveredState recovery = found.recovery();
    found
        .cut()
        .ifPresent(cut -> {
          trace.add(TraceEvent.Kind.NODE, machine.id().value(), cut.toString());
          machine.disk().requireErased(cut);
          observers.tell(each -> each.onTailTruncated(machine));
        });
    return new NodeProcess(
        machine,
        settings,
        groups,
        (to, frame) -> network.send(machine, to, frame),
        streams.next("process " + machine.id()),
        work,
        found.snapshots(),
        found.wal(),
        recovery,
        member -> {
          long group = member.group().number();
          EntryId covered = recovery.snapshot(group).map(EntryId::endOf).orElse(EntryId.NONE);
          member.onStart(covered, records.getOrDefault(group, List.of()));
        },
        application,
        this::registerGroup,
        versions);
  }

  private RebuildProcess newRebuild(Machine machine, BackgroundWork work, Damage damage)
      throws IOException {
    SnapshotStore snapshots = work.openSnapshots();
    snapshots.beginRebuild();
    return new RebuildProcess(
        machine,
        settings,
        damage,
        Set.copyOf(machines.stream().filter(Machine::isPresent).map(Machine::id).toList()),
        work,
        snapshots,
        group ->
            application.isPresent()
                ? application.get().stateMachine(group)
                : Optional.of(KvStateMachine.ofStoredKeyspace()),
        (to, frame) -> network.send(machine, to, frame),
        streams.next("rebuild " + machine.id()).nextLong());
  }
}
