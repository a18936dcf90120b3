package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Placement;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.probe.ProbeCounter;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.store.StoreOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.workloads.WorkloadKind;
import io.quorate.workloads.testbed.Testbed;
import io.quorate.workloads.testbed.TestbedKinds;
import io.quorate.workloads.znodes.ZnodeKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Simulates production servers. Clients write in sessions and in transactions over several
/// keyspaces, while keyspaces are created and dropped, members are added and removed, and faults
/// occur. Then all faults end, and the servers have to recover. The run ends with a [FinalRestore].
final class ServerWorld extends SimulatedCluster {
  private static final Rule DAMAGED_DISKS_ARE_REBUILT = new Rule("DamagedDisksAreRebuilt");

  private static final int CLIENTS = 6;

  /// Of the workloads that also run on real servers, so many run at a time.
  private static final int LIBRARY_WORKLOADS = 3;

  /// The time limit of each recovery step in election timeouts.
  private static final int RECOVERY_TIMEOUTS = 20;

  /// A disk rebuild takes longer, because it tries sources of dropped keyspaces and removed members
  /// one after another.
  private static final int REBUILD_TIME_FACTOR = 4;

  private static final int WIPE_MILLIS_MAX = 3000;
  private static final int OUTAGE_MILLIS_MAX = 300;
  private static final int IDLE_REPAIRS = 3;

  /// Also the time in which servers get to know each other.
  private static final Duration LEADERS = Duration.ofSeconds(10);

  /// Several times the age at which transactions count as abandoned.
  private static final Duration TRANSACTIONS_END = Duration.ofSeconds(15);

  private final Scenario scenario;
  private final RandomGenerator random;
  private final List<Observer> more = new ArrayList<>();
  private final List<ProbeCounter> probes = new ArrayList<>();

  private final DamagedValues values = new DamagedValues(this);
  private final Backups backups = new Backups(this);
  private final SimulatedTestbed testbed;
  private final SimulatedZnodePorts znodePorts = new SimulatedZnodePorts(this);
  private final Delays delays;

  /// With the default, keyspaces are too small to have files.
  private final StoreOptions files;

  private final Map<String, Long> counts = new TreeMap<>();
  private final MembershipOperator operator;

  /// Empty if every member holds every keyspace.
  private final Optional<Tenants> tenants;

  /// The time limit of each recovery step.
  private final Duration soon;

  /// The workloads that end with the faults.
  private final List<LibraryWorkloads> workloads;

  /// The workloads that also watch the recovery.
  private final List<LibraryWorkloads> watchers;

  private Optional<String> quorumLoss = Optional.empty();

  /// @param complete whether to describe all events in the trace
  /// @param more additional observers of the first group
  /// @param prepare receives the trace before the run
  ServerWorld(Scenario scenario, boolean complete, List<Observer> more, Consumer<Trace> prepare) {
    super(
        scenario.settings(),
        scenario.seed(),
        scenario.nodes(),
        scenario.workload() == Workload.Kind.PLACEMENT
            ? Tenants.founders(scenario)
            : Math.min(scenario.nodes(), Swarm.founders(scenario.seed())),
        complete);
    this.scenario = scenario;
    this.more.addAll(more);
    prepare.accept(world.trace());
    this.random = world.newRandom("operators");
    RandomGenerator drawn = world.newRandom("settings of servers");
    this.delays = new Delays(drawn);
    this.files = drawFiles(scenario.workload(), drawn);
    this.tenants =
        scenario.workload() == Workload.Kind.PLACEMENT
            ? Optional.of(new Tenants(this, scenario))
            : Optional.empty();
    this.operator = new MembershipOperator(this, founders.voters().size());
    this.testbed = new SimulatedTestbed(this, delays);
    this.soon = settings.electionTimeout().multipliedBy(RECOVERY_TIMEOUTS);
    TestbedKinds kinds = new TestbedKinds(testbed);
    this.workloads = workloads(kinds);
    this.watchers = watchers(kinds);
  }

  private static StoreOptions drawFiles(Workload.Kind workload, RandomGenerator random) {
    if (workload == Workload.Kind.FILES) {
      return random.nextInt(3) == 0
          ? SimulatedServer.SMALL_FILES
          : SimulatedServer.UNFINISHED_FILES;
    }
    return random.nextBoolean() ? SimulatedServer.SMALL_FILES : StoreOptions.DEFAULT;
  }

  /// The workloads that a name of `--workload` stands for.
  private List<LibraryWorkloads> workloads(TestbedKinds kinds) {
    WorkloadKind churn = kinds.keyspaceChurn();
    return switch (scenario.workload()) {
      case TRANSACTIONS -> runsOf(kinds.sharedKeys(), churn);
      case WATCHES -> runsOf(kinds.sharedKeys(), churn, WorkloadKind.LEASES);
      case LEVELS -> runsOf(kinds.sharedKeys(), churn, kinds.readLevels());
      case KEYSPACES -> runsOf(kinds.replacedKeyspaces(), churn, kinds.reusedName());
      case WIPED, RESTORED ->
          runsOf(kinds.replacedClusters(), churn, kinds.lockCalls(2), kinds.oldSessions());
      case LOCKS -> runsOf(kinds.lockCalls(CLIENTS), WorkloadKind.LOCKS);
      case FILES -> runsOf(kinds.storedValues(values::next));
      case DELAYS -> runsOf(kinds.timedRequests());
      case TRANSFERS -> runsOf(WorkloadKind.TRANSFERS);
      case ZOOKEEPER -> runsOf(ZnodeKind.WRITES.at(znodePorts), ZnodeKind.READS.at(znodePorts));
      case VERIFY -> List.of(someOfLibrary());
      case PLACEMENT -> tenants.orElseThrow().workloads(kinds, znodePorts, scenario.clients());
      case GRAY -> throw new IllegalArgumentException("GRAY runs in a GrayWorld");
      case REGISTERS, KEYS, SET, BANK, SESSIONS, REVISIONS, TREE, HUGE, LONG ->
          throw new IllegalArgumentException(scenario.workload() + " runs without servers");
    };
  }

  private List<LibraryWorkloads> watchers(TestbedKinds kinds) {
    Duration catchUpMax = soon.plus(ANSWER_TIME_MAX);
    return switch (scenario.workload()) {
      case WATCHES, WIPED, RESTORED -> runsOf(kinds.watchesOfDefault(catchUpMax));
      case KEYSPACES -> runsOf(kinds.watchesOfChurn(catchUpMax));
      case ZOOKEEPER -> runsOf(ZnodeKind.SESSIONS.at(znodePorts));
      default -> List.of();
    };
  }

  /// A scenario that was reduced to fewer clients leaves out the last workloads.
  private List<LibraryWorkloads> runsOf(WorkloadKind... kinds) {
    return Stream.of(kinds)
        .limit(scenario.clients())
        .map(kind -> new LibraryWorkloads(this, List.of(kind), endpoints()))
        .toList();
  }

  /// Some of them have a watcher at each server, so the members do not change.
  private LibraryWorkloads someOfLibrary() {
    List<WorkloadKind> kinds = new ArrayList<>(LibraryWorkloads.ALL);
    Collections.shuffle(kinds, world.newRandom("workloads"));
    return new LibraryWorkloads(
        this,
        kinds.subList(0, LIBRARY_WORKLOADS),
        endpoints().subList(0, founders.voters().size()));
  }

  SimulationResult run() {
    Optional<Failure> failure = Optional.empty();
    int restoredKeyspaces = 0;
    try {
      live();
      recover();
      if (quorumLoss.isEmpty()) {
        restoredKeyspaces = FinalRestore.check(this);
      }
    } catch (RuntimeException | Error e) {
      failure = Optional.of(Failure.of(e, world.time()));
    } finally {
      close();
      backups.delete();
    }
    Map<Probe, Long> reached = new TreeMap<>();
    for (ProbeCounter counter : probes) {
      counter.reached().forEach((probe, count) -> reached.merge(probe, count, Long::sum));
    }
    long requests = counts.values().stream().mapToLong(count -> count).sum();
    count("keyspaces compared after a restore", restoredKeyspaces);
    return new SimulationResult(
        scenario,
        world.trace().hash(),
        world.events(),
        world.time(),
        requests,
        counts,
        reached,
        quorumLoss,
        failure,
        List.of(),
        world.trace().events());
  }

  // ---- the servers

  @Override
  long joining() {
    return operator.joining();
  }

  @Override
  List<String> flags(NodeId server) {
    return tenants.map(each -> each.flags(server)).orElse(List.of());
  }

  @Override
  StoreOptions files() {
    return files;
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    List<Observer> all = new ArrayList<>(super.observers(engine));
    ProbeCounter counter = new ProbeCounter();
    probes.add(counter);
    all.add(counter);
    tenants.ifPresent(each -> all.addAll(each.observers()));
    all.addAll(more);
    more.clear();
    return all;
  }

  // ---- for clients and the operator

  RandomGenerator random() {
    return random;
  }

  Optional<Tenants> tenants() {
    return tenants;
  }

  /// The members that should have a replica of a group.
  Predicate<NodeId> holders(ReplicatedGroup group) {
    return tenants.map(each -> each.placement(group)).orElse(Placement.EVERYWHERE)::isHeldBy;
  }

  Testbed testbed() {
    return testbed;
  }

  boolean hasDiskBeenFull() {
    long nowMicros = world.time().toNanos() / 1000;
    return scenario.faults().stream()
        .anyMatch(each -> each.fault() instanceof DiskFault.Full && each.atMicros() <= nowMicros);
  }

  void count(String what) {
    count(what, 1);
  }

  void count(String what, long times) {
    counts.merge(what, times, Long::sum);
  }

  /// A random one of the running servers.
  Optional<SimulatedServer> anyServer() {
    List<SimulatedServer> all = running();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  void after(long millisMax, Runnable action) {
    world.after(random.nextLong(1, millisMax * 1_000_000), action);
  }

  /// Kills a server and starts it again soon, unless the faults have ended.
  void crash(SimulatedServer server) {
    if (!world.isHealed() && !server.life().hasExited()) {
      Machine machine = server.life().machine();
      count("crashes at commits");
      machine.kill();
      after(OUTAGE_MILLIS_MAX, machine::start);
    }
  }

  // ---- the run

  private void live() {
    tenants.ifPresentOrElse(Tenants::start, world::start);
    switch (scenario.workload()) {
      case FILES -> values.scheduleNext();
      case WIPED -> scheduleWipe();
      case RESTORED -> backups.scheduleNext();
      case DELAYS -> {
        world.await(
            "GroupsHaveLeaders",
            LEADERS,
            () ->
                groups().size() == 3
                    && groups().stream().allMatch(each -> each.leader().isPresent()));
        world.advance(LEADERS);
        delays.begin(world, groups(), founders.voters());
      }
      case VERIFY -> {}
      default -> operator.scheduleNext();
    }
    workloads.forEach(LibraryWorkloads::start);
    watchers.forEach(LibraryWorkloads::start);
    scenario.faults().forEach(strike -> strike.schedule(world));
    world.advance(scenario.duration());
  }

  private void scheduleWipe() {
    after(
        WIPE_MILLIS_MAX,
        () -> {
          if (!world.isHealed()) {
            foundAnew(Map.of(), Map.of());
            count("wiped");
            scheduleWipe();
          }
        });
  }

  /// Another cluster takes the place of the present one.
  ///
  /// @param disks those that are not empty
  /// @param values what they have
  void foundAnew(Map<NodeId, MemoryDisk> disks, Map<String, String> values) {
    world.foundAnew(disks);
    testbed.beginGeneration(values);
  }

  private void recover() {
    world.announce("all faults end");
    world.heal();
    workloads.forEach(LibraryWorkloads::stop);
    operator.stop();
    values.stop();
    if (!awaitRebuilds(soon.multipliedBy(REBUILD_TIME_FACTOR))) {
      quorumLoss = Optional.of("a disk was damaged while another voter was removed");
      return;
    }
    awaitJudgements(workloads);
    world.await("MembersAreChanged", soon.plus(ANSWER_TIME_MAX.multipliedBy(4)), operator::isIdle);
    tenants.ifPresent(each -> each.awaitConvergence(soon));
    RecoveryChecks checks = new RecoveryChecks(this, soon, TRANSACTIONS_END);
    if (scenario.workload() == Workload.Kind.FILES) {
      checks.checkFiles();
      for (int round = 0; round < IDLE_REPAIRS; round++) {
        IdleRepair.run(this, values, checks);
      }
      return;
    }
    if (scenario.workload() == Workload.Kind.ZOOKEEPER) {
      checks.checkZnodes(watchers, () -> counts.containsKey("connections of nodes"));
      new LostSessionsExpire(this).check();
      return;
    }
    checks.check();
    watchers.forEach(LibraryWorkloads::stop);
    awaitJudgements(watchers);
  }

  private void awaitJudgements(List<LibraryWorkloads> stopped) {
    Duration atMost = soon.plus(ANSWER_TIME_MAX.multipliedBy(2));
    world.await(
        "AllRequestsEnd",
        atMost,
        () -> stopped.stream().allMatch(LibraryWorkloads::isJudged),
        () ->
            "%s still wait after %s"
                .formatted(stopped.stream().filter(each -> !each.isJudged()).toList(), atMost));
  }

  /// Waits until damaged disks are rebuilt.
  ///
  /// @return false if that is impossible because a group has lost its quorum. Faults avoid that,
  ///   but a disk can be damaged while a leader removes another voter.
  private boolean awaitRebuilds(Duration timeout) {
    Duration deadline = world.time().plus(timeout);
    while (isRebuilding() && world.time().compareTo(deadline) < 0) {
      world.advance(Duration.ofMillis(1));
    }
    DAMAGED_DISKS_ARE_REBUILT.require(
        !isRebuilding() || !groups().stream().allMatch(ReplicatedGroup::hasQuorum),
        "a disk was not rebuilt within %s",
        timeout);
    return !isRebuilding();
  }

  private boolean isRebuilding() {
    return nodes().stream().anyMatch(Machine::isRebuilding);
  }
}
