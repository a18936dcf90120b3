package io.quorate.simulator.server;

import io.grpc.Attributes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.memory.MemoryTable;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.StateMachine;
import io.quorate.server.ServerCore;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.server.flags.ServerOptions;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.invariant.Invariants;
import io.quorate.simulator.world.Application;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.OldDisk;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.store.KvStateMachine;
import io.quorate.store.StoreOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.workloads.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/// Production servers on the machines of a [World], and the process of their clients.
class SimulatedCluster implements Application, Cluster<Machine>, AutoCloseable {
  /// Longer than any request timeout of a server.
  static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(15);

  final World world;
  final Settings settings;
  final Configuration founders;
  private final Map<NodeId, SimulatedServer> servers = new TreeMap<>();
  private final SimulatedClientProcess clientProcess;
  private Attributes usualLogin = Attributes.EMPTY;

  /// A cluster at the age of its seed.
  ///
  /// @param founders the number of first members; the other machines may join later
  /// @param complete whether to describe all events in the trace
  SimulatedCluster(long seed, int machines, int founders, Settings settings, boolean complete) {
    this(settings.withAgeOf(seed), seed, machines, founders, complete);
  }

  /// A cluster at the age of its settings.
  SimulatedCluster(Settings settings, long seed, int machines, int founders, boolean complete) {
    this.settings = settings;
    this.founders =
        Configuration.of(LongStream.rangeClosed(1, founders).mapToObj(NodeId::new).toList());
    this.world = new World(seed, machines, settings, complete, this);
    world.machines().stream().skip(founders).forEach(Machine::leave);
    this.clientProcess =
        new SimulatedClientProcess(this, world.newRandom("clients of the cluster"));
  }

  /// Three founders.
  SimulatedCluster(long seed, int machines, Settings settings) {
    this(seed, machines, 3, settings, false);
  }

  /// Starts the founders, and waits until they have leaders and know each other.
  final void found() {
    world.start();
    world.await(
        "GroupsHaveLeaders",
        Duration.ofSeconds(20),
        () -> !groups().isEmpty() && groups().stream().allMatch(each -> each.leader().isPresent()));
    world.advance(Duration.ofSeconds(3));
  }

  @Override
  public final void close() {
    clientProcess.discard();
    world.discard();
  }

  /// The id of the next member that is added.
  long joining() {
    return founders.voters().size() + 1L;
  }

  /// The flags of a server besides its name and engine.
  List<String> flags(NodeId server) {
    return List.of();
  }

  /// The sizes of the files of keyspaces.
  StoreOptions files() {
    return StoreOptions.DEFAULT;
  }

  /// The accounts of a server.
  MemoryTable memory() {
    return files().equals(StoreOptions.DEFAULT)
        ? SimulatedServer.USUAL_MEMORY
        : SimulatedServer.TINY_MEMORY;
  }

  // ---- Application

  /// Further keyspaces begin at the old revision, too, unless the cluster version is pinned.
  @Override
  public Map<NodeId, MemoryDisk> oldDisks() {
    boolean isPinned =
        settings.upgrade() == Settings.Upgrade.PINNED
            || settings.upgrade() == Settings.Upgrade.AFTER_RESTART;
    ClusterState state =
        new ClusterState(
            founders.voters().stream()
                .map(
                    id -> Member.added(id.value(), List.of(SimulatedServer.url(id.value())), false))
                .toList(),
            new ClusterState().auth(),
            new Catalogue(List.of(), world.age().lastGroup()),
            PlacementSettings.DEFAULT,
            new UsedRevisions(new TreeMap<>(), isPinned ? 0 : world.age().revision()));
    Map<NodeId, MemoryDisk> disks = new TreeMap<>();
    for (NodeId founder : founders.voters()) {
      disks.put(
          founder,
          new OldDisk(world, founder, founders)
              .add(SimulatedServer.CLUSTER_GROUP, state)
              .addKeyspace(SimulatedServer.DEFAULT_GROUP)
              .addYoung(SimulatedServer.DECISIONS_GROUP)
              .finish());
    }
    return disks;
  }

  @Override
  public void start(NodeProcess node) {
    Map<Long, List<String>> known = new TreeMap<>();
    if (founders.isMember(node.id())) {
      founders
          .voters()
          .forEach(each -> known.put(each.value(), List.of(SimulatedServer.url(each.value()))));
    }
    startServer(node, SimulatedServer.options(node.id(), node.engine(), flags(node.id())), known);
  }

  /// @param known the peer URLs of the founders by id; empty if this server joins
  final void startServer(NodeProcess node, ServerOptions options, Map<Long, List<String>> known) {
    servers.put(
        node.id(),
        new SimulatedServer(
            node,
            options,
            known,
            Duration.ofMillis(settings.times().heartbeatMillis()),
            Duration.ofMillis(settings.times().requestMillis()),
            this::joining,
            files(),
            memory(),
            world.newRandom("server " + node.id())));
  }

  @Override
  public final Optional<StateMachine<?>> stateMachine(long group) {
    return Optional.of(KvStateMachine.ofStoredKeyspace());
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    return Invariants.all(settings.withEngine(engine));
  }

  // ---- servers and clients

  World world() {
    return world;
  }

  Configuration founders() {
    return founders;
  }

  /// From now on, clients whose route names no user have the certificate of this one.
  final void logInAs(String user) {
    usualLogin = ServerCore.connectionOf(user);
  }

  /// What a server knows of a connection on this route.
  final Attributes attributes(ClientRoute route) {
    return route.attributes().equals(Attributes.EMPTY) ? usualLogin : route.attributes();
  }

  /// A new client of one server.
  final EtcdClient client(ClientRoute route, NodeId server) {
    return clientProcess
        .via(route)
        .client(List.of(SimulatedClientProcess.endpoint(server)), ANSWER_TIME_MAX);
  }

  /// Runs requests to one server in a new thread. The future fails with their [EtcdException].
  final <A> CompletableFuture<A> begin(
      ClientRoute route, SimulatedServer server, Function<EtcdClient, A> requests) {
    CompletableFuture<A> result = new CompletableFuture<>();
    clientProcess.startThread(() -> {
      try (EtcdClient client = client(route, server.life().id())) {
        result.complete(requests.apply(client));
      } catch (EtcdException e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  /// Begins requests on the direct route.
  final <A> CompletableFuture<A> begin(SimulatedServer server, Function<EtcdClient, A> requests) {
    return begin(ClientRoute.DIRECT, server, requests);
  }

  /// Advances the time until requests have ended.
  final <A> A await(CompletableFuture<A> requests) {
    world.await("AllRequestsEnd", ANSWER_TIME_MAX.multipliedBy(2), requests::isDone);
    return requests.join();
  }

  /// Of all machines, also those that are no members at present.
  List<Endpoint> endpoints() {
    return world.machines().stream().map(this::endpoint).toList();
  }

  /// The server of a machine, if it runs.
  Optional<SimulatedServer> server(NodeId id) {
    return Optional.ofNullable(servers.get(id)).filter(server -> !server.life().hasExited());
  }

  /// The running servers.
  List<SimulatedServer> running() {
    return servers.values().stream().filter(server -> !server.life().hasExited()).toList();
  }

  /// The latest server of a machine, even if it has exited.
  SimulatedServer server(long machine) {
    return Objects.requireNonNull(servers.get(new NodeId(machine)));
  }

  /// The server that leads a group: 1 holds the cluster's state, and 2 the default keyspace.
  SimulatedServer leader(long group) {
    return groups().stream()
        .filter(each -> each.number() == group)
        .flatMap(each -> each.leader().stream())
        .map(leader -> server(leader.id().value()))
        .findFirst()
        .orElseThrow();
  }

  /// The groups that exist.
  List<ReplicatedGroup> groups() {
    return world.machine(1).groups().stream().filter(group -> !group.isDropped()).toList();
  }

  // ---- Cluster

  /// The machines that are part of the cluster.
  @Override
  public List<Machine> nodes() {
    return world.machines().stream().filter(Machine::isPresent).toList();
  }

  @Override
  public String name(Machine node) {
    return "n" + node.id().value();
  }

  @Override
  public boolean leads(Machine node) {
    return groups().stream()
        .filter(group -> group.number() == SimulatedServer.DEFAULT_GROUP)
        .flatMap(group -> group.member(node).status().stream())
        .anyMatch(Engine.Status::leads);
  }

  @Override
  public void start(Machine node) {
    node.start();
  }

  @Override
  public void stop(Machine node) {
    node.stop();
  }

  @Override
  public void kill(Machine node) {
    node.kill();
  }

  @Override
  public void cut(Machine from, Machine to) {
    world.network().cut(new Link(from.id(), to.id()));
  }

  @Override
  public void heal() {
    world.network().heal();
  }

  @Override
  public String damage(Machine node) {
    node.faults().damageDisk();
    return "has a wrong byte in its log or a snapshot";
  }

  @Override
  public Endpoint endpoint(Machine node) {
    return SimulatedClientProcess.endpoint(node.id());
  }

  @Override
  public SimulatedClientProcess clientProcess() {
    return clientProcess;
  }
}
