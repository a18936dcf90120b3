package io.quorate.simulator.server;

import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.PlacementOptions;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.event.Trace;
import io.quorate.simulator.fault.GrayFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.server.placement.CommittedPlacement;
import io.quorate.simulator.server.placement.MovesKeepFaultTolerance;
import io.quorate.simulator.server.placement.NeededReplicasStay;
import io.quorate.simulator.server.placement.Zones;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Pace;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.store.StoreOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The workload `gray`: one [GrayFault] lasts while [TenantClients] use every member.
/// [ServiceRules] judges what they get, and [HealthRules] what the cluster does about the fault.
///
/// More than three members are the reference deployment, with zones, logins and a bound tenant of
/// three replicas for each client of the scenario. Up to three have only the default keyspace.
final class GrayWorld extends SimulatedCluster {
  /// For odd seeds. With the others, a sick member still has its replicas when it heals.
  static final Duration REPLACE_AFTER = Duration.ofSeconds(10);

  private static final int TENANTS_IN_TINY_MEMORY = 5;
  private static final Duration PAUSE_PER_TENANT = Duration.ofMillis(600);
  private static final int PAUSES_MAX = 5;
  private static final Duration BURST_INTERVAL = Duration.ofSeconds(1);
  private static final Duration AT_REST = Duration.ofSeconds(5);
  private static final Duration SETUP_TIME_MAX = Duration.ofMinutes(5);

  private final Scenario scenario;
  private final List<Observer> more;
  private final CommittedPlacement committed =
      new CommittedPlacement(id -> server(id.value()).core().clusterState());
  private final ServiceRules rules = new ServiceRules(this);
  private final List<TenantClients> clients = new ArrayList<>();
  private final Map<Long, String> tenantsByGroup = new TreeMap<>();
  private final Map<String, Long> counts = new TreeMap<>();

  /// @param complete whether to describe all events in the trace
  /// @param more additional observers of the first group
  /// @param prepare receives the trace before the run
  GrayWorld(Scenario scenario, boolean complete, List<Observer> more, Consumer<Trace> prepare) {
    super(scenario.settings(), scenario.seed(), scenario.nodes(), scenario.nodes(), complete);
    this.scenario = scenario;
    this.more = new ArrayList<>(more);
    prepare.accept(world.trace());
  }

  @Override
  List<String> flags(NodeId server) {
    return hasTenants() ? List.of("--zone=" + Zones.of(server)) : List.of();
  }

  @Override
  StoreOptions files() {
    return SimulatedServer.SMALL_FILES;
  }

  /// Each tenant has as much room for changed pages as in a small cluster. With less than a page,
  /// every command waits for a write, and a server applies hardly more than its clients send.
  @Override
  MemoryTable memory() {
    MemoryTable tiny = super.memory();
    int factor = hasTenants() ? Math.ceilDiv(scenario.clients(), TENANTS_IN_TINY_MEMORY) : 1;
    return tiny.with(Share.PAGES, factor * tiny.bytes(Share.PAGES));
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    List<Observer> all = new ArrayList<>(super.observers(engine));
    all.add(committed);
    all.add(new MovesKeepFaultTolerance(committed, Tenants.REPLICAS));
    all.add(new NeededReplicasStay(committed));
    all.addAll(more);
    more.clear();
    return all;
  }

  SimulationResult run() {
    Optional<Failure> failure = Optional.empty();
    try {
      setUp();
      live();
      clients.forEach(TenantClients::stop);
      world.await(
          "AllRequestsEnd",
          ANSWER_TIME_MAX.multipliedBy(2),
          () -> clients.stream().allMatch(TenantClients::isIdle));
      clients.forEach(TenantClients::checkHistory);
    } catch (RuntimeException | Error e) {
      failure = Optional.of(withCircumstances(Failure.of(e, world.time())));
    } finally {
      close();
    }
    return new SimulationResult(
        scenario,
        world.trace().hash(),
        world.events(),
        world.time(),
        counts.values().stream().mapToLong(count -> count).sum(),
        counts,
        Map.of(),
        Optional.empty(),
        failure,
        List.of(),
        world.trace().events());
  }

  private Failure withCircumstances(Failure failure) {
    String message =
        "%s. Time: %s. Fault: %s. Groups: %s"
            .formatted(
                failure.message(),
                ServiceRules.seconds(world.time()),
                rules.describeFault(),
                layout());
    return new Failure(failure.kind(), message, failure.atMicros());
  }

  private void setUp() {
    found();
    if (hasTenants()) {
      setUpTenants();
    } else {
      clients.add(new TenantClients(this, rules, "default", ClientRoute.DIRECT));
    }
    clients.forEach(TenantClients::fill);
    world.await(
        "PlacementConverges",
        SETUP_TIME_MAX,
        () -> {
          String before = layout();
          world.advance(AT_REST);
          return layout().equals(before);
        });
    Duration pauseMax = PAUSE_PER_TENANT.multipliedBy(Math.min(PAUSES_MAX, clients.size()));
    clients.forEach(each -> each.start(pauseMax));
  }

  private void setUpTenants() {
    NodeId first = founders.voters().getFirst();
    if (replacesSoon()) {
      PlacementOptions options = PlacementOptions.NONE.withReplaceAfter(REPLACE_AFTER);
      var _ = ask(first, client -> client.keyspaceAdmin().configurePlacement(options));
    }
    for (int i = 0; i < scenario.clients(); i++) {
      String tenant = name(createTenant(first));
      var _ = ask(first, client -> BoundTenants.bind(client, tenant));
      clients.add(new TenantClients(this, rules, tenant, ClientRoute.DIRECT.withUser(tenant)));
    }
    BoundTenants.enableLogins(this);
  }

  private void live() {
    if (scenario.faults().isEmpty()) {
      new HealthRules(this, rules).checkNobodyIsEvicted(scenario.duration(), groups());
      return;
    }
    ScheduledFault scheduled = scenario.faults().getFirst();
    if (scenario.faults().size() > 1 || !(scheduled.fault() instanceof GrayFault drawn)) {
      throw new IllegalArgumentException(
          "the workload gray takes one gray fault, not " + scenario.faults());
    }
    world.advance(Duration.ofNanos(1000 * scheduled.atMicros()));
    GrayFault fault = aim(drawn);
    HealthRules health = new HealthRules(this, rules);
    world.announce(fault.toString());
    fault.begin(world);
    rules.faultBegins(fault);
    if (fault.kind() == GrayFault.Kind.FLOOD) {
      flood(fault.amount());
    }
    world.await("FaultsTakeEffect", SETUP_TIME_MAX, () -> hasEffect(fault));
    rules.faultTakesEffect();
    health.checkDuring(fault, Duration.ofNanos(1000 * scheduled.lastsMicros()));
    world.announce("the fault ends");
    rules.faultEnds();
    fault.end(world);
    health.checkRecovery(fault);
  }

  /// The numbers in a drawn fault are ranks. The leader of the cluster state is the first, then
  /// come the leaders of the tenants, and then the other replicas that have clients.
  private GrayFault aim(GrayFault drawn) {
    List<ReplicatedGroup> used =
        hasTenants() ? tenants() : List.of(group(SimulatedServer.DEFAULT_GROUP));
    List<Integer> ranked =
        Stream.of(
                leaderOf(group(SimulatedServer.CLUSTER_GROUP)).stream(),
                used.stream().flatMap(group -> leaderOf(group).stream()),
                founders.voters().stream())
            .flatMap(members -> members)
            .distinct()
            .sorted(
                Comparator.comparing(
                    member -> used.stream().noneMatch(group -> holders(group).contains(member))))
            .map(member -> (int) member.value())
            .toList();
    return new GrayFault(
        drawn.kind(), ranked.get(drawn.node() - 1), ranked.get(drawn.peer() - 1), drawn.amount());
  }

  private boolean hasEffect(GrayFault fault) {
    Pace pace = world.machine(fault.node()).pace();
    return fault.kind().scope() != GrayFault.Scope.DISK
        || pace.reads().wasHit()
        || pace.syncs().wasHit();
  }

  private void flood(int puts) {
    if (!rules.hasFaultEnded()) {
      clients.getFirst().burst(puts);
      world.after(BURST_INTERVAL.toNanos(), () -> flood(puts));
    }
  }

  // ---- for clients and rules

  boolean hasTenants() {
    return scenario.nodes() > Tenants.REPLICAS;
  }

  boolean replacesSoon() {
    return hasTenants() && scenario.seed() % 2 != 0;
  }

  void count(String outcome) {
    counts.merge(outcome, 1L, Long::sum);
  }

  /// Sends requests of an operator to a healthy member.
  <A> A ask(NodeId member, Function<EtcdClient, A> requests) {
    try {
      return await(begin(server(member.value()), requests));
    } catch (CompletionException e) {
      throw ServiceRules.SERVED.broken(
          "n%s does not serve an operator: %s".formatted(member, e.getCause()));
    }
  }

  ReplicatedGroup createTenant(NodeId member) {
    String name = "tenant-" + tenantsByGroup.size();
    KeyspaceOptions options = KeyspaceOptions.NONE.withReplicas(Tenants.REPLICAS);
    long number =
        ask(member, client -> client.keyspaceAdmin().create(name, options)).keyspace().group();
    tenantsByGroup.put(number, name);
    world.await(
        "GroupsHaveLeaders",
        ANSWER_TIME_MAX,
        () ->
            groups().stream()
                .anyMatch(each -> each.number() == number && each.leader().isPresent()));
    return group(number);
  }

  List<ReplicatedGroup> tenants() {
    return groups().stream().filter(group -> tenantsByGroup.containsKey(group.number())).toList();
  }

  ReplicatedGroup group(long number) {
    return groups().stream().filter(group -> group.number() == number).findFirst().orElseThrow();
  }

  static Optional<NodeId> leaderOf(ReplicatedGroup group) {
    return group.leader().map(Member::id);
  }

  /// The members in the committed configuration of a group.
  List<NodeId> holders(ReplicatedGroup group) {
    return founders.voters().stream().filter(committed.configuration(group)::isMember).toList();
  }

  String name(ReplicatedGroup group) {
    return tenantsByGroup.getOrDefault(group.number(), "group " + group.number());
  }

  /// The replicas and the leader of each group.
  String layout() {
    return groups().stream()
        .map(group ->
            "%s on %s led by %s"
                .formatted(
                    name(group),
                    holders(group),
                    leaderOf(group).map(NodeId::toString).orElse("none")))
        .collect(Collectors.joining("; "));
  }
}
