package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.probe.ProbeCounter;
import io.quorate.simulator.server.LateTransactionClient.Replaced;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.workload.ReadLevel;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Violation;
import io.quorate.store.StoreOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.workloads.WorkloadKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Simulates production servers. Clients write in sessions and in transactions over several
/// keyspaces, while keyspaces are created and dropped, members are added and removed, and faults
/// occur. Then all faults end, and the servers have to recover.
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

  /// Longer than any request timeout of a server.
  private static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(15);

  /// Also the time in which servers get to know each other.
  private static final Duration LEADERS = Duration.ofSeconds(10);

  /// Several times the age at which transactions count as abandoned.
  private static final Duration TRANSACTIONS_END = Duration.ofSeconds(15);

  private final Scenario scenario;
  private final RandomGenerator random;
  private final List<Observer> more = new ArrayList<>();
  private final List<ProbeCounter> probes = new ArrayList<>();

  /// One for each cluster at these addresses; the last one is the present cluster's.
  private final List<KeyspaceHistory> histories =
      new ArrayList<>(List.of(new KeyspaceHistory(0, Map.of())));

  private final Watcher.Changes changes = new Watcher.Changes();
  private final LevelHistory levels = new LevelHistory();
  private final DamagedValues values = new DamagedValues(this);
  private final Backups backups = new Backups(this);
  private final LockHolders holders = new LockHolders();
  private final NodeHistory nodes = new NodeHistory();
  private final Delays delays;

  /// With the default, keyspaces are too small to have files.
  private final StoreOptions files;

  private final Map<String, Long> counts = new TreeMap<>();
  private final MembershipOperator operator;
  private final List<KeyspaceClient> clients;
  private Optional<String> quorumLoss = Optional.empty();
  private long lastValue;

  /// @param complete whether to describe all events in the trace
  /// @param more additional observers of the first group
  /// @param prepare receives the trace before the run
  ServerWorld(Scenario scenario, boolean complete, List<Observer> more, Consumer<Trace> prepare) {
    super(
        scenario.seed(),
        scenario.nodes(),
        Math.min(scenario.nodes(), Swarm.founders(scenario.seed())),
        scenario.settings(),
        complete);
    this.scenario = scenario;
    this.more.addAll(more);
    prepare.accept(world.trace());
    this.random = world.newRandom("operators");
    RandomGenerator drawn = world.newRandom("settings of servers");
    this.delays = new Delays(drawn);
    this.files = drawFiles(scenario.workload(), drawn);
    this.operator = new MembershipOperator(this, founders.voters().size());
    List<KeyspaceClient> all = clients(scenario.workload());
    this.clients = all.subList(0, Math.min(all.size(), scenario.clients()));
  }

  private static StoreOptions drawFiles(Workload.Kind workload, RandomGenerator random) {
    if (workload == Workload.Kind.FILES) {
      return random.nextInt(3) == 0
          ? SimulatedServer.SMALL_FILES
          : SimulatedServer.UNFINISHED_FILES;
    }
    return random.nextBoolean() ? SimulatedServer.SMALL_FILES : StoreOptions.DEFAULT;
  }

  private List<KeyspaceClient> clients(Workload.Kind workload) {
    List<KeyspaceClient> all = new ArrayList<>();
    switch (workload) {
      case LOCKS -> {
        add(all, CLIENTS, _ -> new LockClient(this, holders));
        all.add(library(WorkloadKind.LOCKS));
      }
      case FILES -> add(all, CLIENTS, _ -> new FileClient(this, values));
      case TRANSFERS -> all.add(library(WorkloadKind.TRANSFERS));
      case ZOOKEEPER -> add(all, CLIENTS, i -> new NodeClient(this, nodes, i, CLIENTS));
      case DELAYS -> add(all, CLIENTS, _ -> new TimedClient(this, delays, CLIENTS - 1));
      case VERIFY -> all.add(someOfLibrary());
      default -> {
        add(all, CLIENTS, i -> i % 2 == 0 ? new SessionClient(this) : besideSessions(workload));
        all.add(new KeyspaceAdmin(this));
      }
    }
    switch (workload) {
      case WATCHES -> {
        add(all, 2, _ -> new Watcher(this, "default", changes));
        all.add(library(WorkloadKind.LEASES));
      }
      case LEVELS -> {
        for (ReadLevel level : ReadLevel.values()) {
          add(all, 2, _ -> new LevelClient(this, levels, level));
        }
      }
      case WIPED, RESTORED -> {
        add(all, 2, _ -> new Watcher(this, "default", changes));
        add(all, 2, _ -> new LockClient(this, holders));
        add(all, 3, _ -> new LateTransactionClient(this, Replaced.CLUSTER));
        all.add(new OldSessionClient(this));
      }
      case KEYSPACES -> all.add(new LateTransactionClient(this, Replaced.KEYSPACE));
      default -> {}
    }
    return all;
  }

  private static void add(List<KeyspaceClient> all, int count, IntFunction<KeyspaceClient> client) {
    IntStream.range(0, count).mapToObj(client).forEach(all::add);
  }

  private KeyspaceClient besideSessions(Workload.Kind workload) {
    return workload == Workload.Kind.KEYSPACES
        ? new Watcher(this, KeyspaceClient.CHANGING, changes)
        : new TransactionClient(this);
  }

  private KeyspaceClient library(WorkloadKind kind) {
    return new LibraryWorkloads(this, List.of(kind), endpoints());
  }

  /// Some of them have a watcher at each server, so the members do not change.
  private KeyspaceClient someOfLibrary() {
    List<WorkloadKind> kinds = new ArrayList<>(LibraryWorkloads.ALL);
    Collections.shuffle(kinds, world.newRandom("workloads"));
    return new LibraryWorkloads(
        this,
        kinds.subList(0, LIBRARY_WORKLOADS),
        endpoints().subList(0, founders.voters().size()));
  }

  SimulationResult run() {
    Optional<Failure> failure = Optional.empty();
    try {
      live();
      recover();
      histories.forEach(KeyspaceHistory::check);
      levels.check();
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
    return new SimulationResult(
        scenario,
        world.trace().hash(),
        world.events(),
        world.time(),
        counts.values().stream().mapToLong(count -> count).sum(),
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
  StoreOptions files() {
    return files;
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    List<Observer> all = new ArrayList<>(super.observers(engine));
    ProbeCounter counter = new ProbeCounter();
    probes.add(counter);
    all.add(counter);
    all.addAll(more);
    more.clear();
    return all;
  }

  // ---- for clients and the operator

  RandomGenerator random() {
    return random;
  }

  /// The history of the present cluster.
  KeyspaceHistory history() {
    return histories.getLast();
  }

  /// Whether another cluster has taken the place of the first one.
  boolean wasReplaced() {
    return histories.size() > 1;
  }

  /// A value that no client has written yet.
  String newValue() {
    return "v" + ++lastValue;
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

  /// For some time, delays all messages of a server to its peers by that time.
  void slowDown(SimulatedServer server, Duration time) {
    int from = (int) server.life().id().value();
    int micros = (int) (time.toNanos() / 1000);
    IntStream.rangeClosed(1, world.machines().size())
        .filter(to -> to != from)
        .mapToObj(to -> new ScheduledFault(0, micros, new NetworkFault.SlowLink(from, to, micros)))
        .forEach(fault -> fault.schedule(world));
  }

  /// Sends a request to a random server. The code of the reply is CANCELLED if there is no answer;
  /// then the outcome is unknown.
  ///
  /// @return false if no server runs; then there is no reply
  <A> boolean ask(Request<A> request, String keyspace, Consumer<Reply<A>> reply) {
    Optional<SimulatedServer> server = anyServer();
    server.ifPresent(chosen -> ask(chosen, request, keyspace, reply));
    return server.isPresent();
  }

  /// @return gives up the call; then there is no reply
  <A> Runnable ask(
      SimulatedServer server, Request<A> request, String keyspace, Consumer<Reply<A>> reply) {
    PendingCall<A> call = new PendingCall<>(server, reply);
    server.life().onExit(call.lost);
    world.after(ANSWER_TIME_MAX.toNanos(), call.lost);
    server.execute(() -> call.begin(request, keyspace));
    return call::cancel;
  }

  /// Runs a client's action within a call of a server. The server would survive a violation, so
  /// that ends the simulation a moment later.
  void reportViolation(Runnable action) {
    try {
      action.run();
    } catch (Violation violation) {
      after(
          1,
          () -> {
            throw violation;
          });
    }
  }

  /// Forwards the first reply, or reports that there is none.
  private final class PendingCall<A> {
    private final SimulatedServer server;
    private final Consumer<Reply<A>> next;
    private final Runnable lost = this::lose;
    private Runnable cancel = () -> {};
    private boolean over;

    PendingCall(SimulatedServer server, Consumer<Reply<A>> next) {
      this.server = server;
      this.next = next;
    }

    void begin(Request<A> request, String keyspace) {
      cancel = server.services().call(request, keyspace, this::end)::cancel;
    }

    private void lose() {
      end(Reply.none());
    }

    private void end(Reply<A> reply) {
      if (!over) {
        over = true;
        server.life().removeExitListener(lost);
        reportViolation(() -> next.accept(reply));
      }
    }

    /// The server learns of it later. A call that arrives after its end counts as abandoned, too.
    void cancel() {
      if (!over) {
        over = true;
        server.life().removeExitListener(lost);
        server.execute(() -> cancel.run());
      }
    }
  }

  // ---- the run

  private void live() {
    world.start();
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
    clients.forEach(KeyspaceClient::scheduleNext);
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
  void foundAnew(Map<NodeId, MemoryDisk> disks, Map<KeyspaceHistory.Cell, String> values) {
    world.foundAnew(disks);
    histories.add(new KeyspaceHistory(history().next(), values));
    changes.clear();
    holders.clear();
    clients(LockClient.class).forEach(LockClient::restored);
  }

  private <C extends KeyspaceClient> List<C> clients(Class<C> kind) {
    return clients.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private void recover() {
    world.announce("all faults end");
    world.heal();
    clients.forEach(KeyspaceClient::stop);
    operator.stop();
    values.stop();
    Duration soon = settings.electionTimeout().multipliedBy(RECOVERY_TIMEOUTS);
    if (!awaitRebuilds(soon.multipliedBy(REBUILD_TIME_FACTOR))) {
      quorumLoss = Optional.of("a disk was damaged while another voter was removed");
      return;
    }
    awaitRequests(soon.plus(ANSWER_TIME_MAX.multipliedBy(2)));
    world.await("MembersAreChanged", soon.plus(ANSWER_TIME_MAX.multipliedBy(4)), operator::isIdle);
    RecoveryChecks checks = new RecoveryChecks(this, soon, TRANSACTIONS_END);
    if (scenario.workload() == Workload.Kind.FILES) {
      checks.checkFiles();
      for (int round = 0; round < IDLE_REPAIRS; round++) {
        IdleRepair.run(this, values, checks);
      }
      return;
    }
    if (scenario.workload() == Workload.Kind.ZOOKEEPER) {
      checks.checkNodes(clients(NodeClient.class));
      return;
    }
    checks.check();
    List<Long> present = groups().stream().map(ReplicatedGroup::number).toList();
    world.await(
        "WatchersCatchUp",
        soon.plus(ANSWER_TIME_MAX),
        () -> clients(Watcher.class).stream().allMatch(watcher -> watcher.isComplete(present)));
  }

  private void awaitRequests(Duration atMost) {
    world.await(
        "AllRequestsEnd",
        atMost,
        () -> clients.stream().noneMatch(KeyspaceClient::waiting),
        () -> "%s still wait after %s".formatted(waitingClients(), atMost));
  }

  private List<String> waitingClients() {
    return clients.stream()
        .filter(KeyspaceClient::waiting)
        .map(client -> client.getClass().getSimpleName())
        .toList();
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
