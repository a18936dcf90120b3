package io.quorate.simulator.server;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.ServerCore;
import io.quorate.server.flags.ServerOptions;
import io.quorate.simulator.server.inprocess.InProcessServer;
import io.quorate.simulator.server.inprocess.NodeConnection;
import io.quorate.simulator.server.inprocess.NodePort;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Rule;
import io.quorate.store.StoreOptions;
import io.quorate.workloads.testbed.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A production server in one process of a simulated node. Clients call its services without a
/// connection.
final class SimulatedServer extends SimulatedScheduler {
  /// The id of the cluster.
  static final long CLUSTER = 77;

  /// The group of the default keyspace.
  static final long DEFAULT_GROUP = Testbed.DEFAULT_GROUP;

  /// The groups of the cluster state and of the decision log.
  static final long CLUSTER_GROUP = 1;

  static final long DECISIONS_GROUP = 3;

  /// Most values are only in files, which are often written, copied and deleted.
  static final StoreOptions SMALL_FILES = new StoreOptions(256, 1024, 4096, 6000, 0);

  /// A file is little longer than one write, so its end mostly waits in memory for the next write.
  static final StoreOptions UNFINISHED_FILES = new StoreOptions(256, 2048, 2400, 6000, 0);

  static final MemoryTable USUAL_MEMORY = MemoryTable.ofHeap(1L << 30);

  /// Few pages are cached, and commands often wait for their writes.
  static final MemoryTable TINY_MEMORY =
      USUAL_MEMORY.with(Share.CACHES, 8 << 10).with(Share.PAGES, 48 << 10);

  private static final Rule QUEUED = new Rule("KeyspacesWithWorkAreQueued");

  private final NodeProcess life;
  private final ServerCore core;
  private final InProcessServer services;
  private Optional<NodePort> nodePort = Optional.empty();

  /// @param founders their peer URLs by id; empty if this server joins
  SimulatedServer(
      NodeProcess life,
      ServerOptions options,
      Map<Long, List<String>> founders,
      Duration heartbeat,
      Duration requestTimeout,
      LongSupplier newIds,
      StoreOptions files,
      MemoryTable memory,
      RandomGenerator random) {
    super(life, random);
    this.life = life;
    this.core =
        new ServerCore(
            options,
            CLUSTER,
            founders.isEmpty()
                ? Configuration.UNKNOWN
                : Configuration.of(founders.keySet().stream().map(NodeId::new).toList()),
            life,
            this,
            requestTimeout,
            newIds,
            new MemoryAccounts(memory),
            files,
            this::runInBackground);
    this.services = new InProcessServer(core, life::runAsReader);
    execute(() -> {
      core.start();
      core.publish(founders, () -> {});
      lookAgain(heartbeat);
    });
  }

  private void lookAgain(Duration interval) {
    schedule(
        interval,
        () -> {
          core.reconcile();
          List<String> forgotten = core.forgottenKeyspaces();
          QUEUED.require(
              forgotten.isEmpty(),
              "node %s has work for %s, and no visit is queued",
              life.id(),
              forgotten);
          lookAgain(interval);
        });
  }

  static ServerOptions options(NodeId id, EngineName engine, List<String> flags) {
    Stream<String> usual = Stream.of("--name=n" + id.value(), "--engine=" + engine.word());
    return ServerOptions.parse(Stream.concat(usual, flags.stream()).toList());
  }

  static String url(long member) {
    return "http://n%d:1".formatted(member);
  }

  NodeProcess life() {
    return life;
  }

  ServerCore core() {
    return core;
  }

  /// Its services. They must be called by [#execute].
  InProcessServer services() {
    return services;
  }

  /// Opens a connection for one of ZooKeeper's clients. The first one opens the port for them.
  NodeConnection connectNodeClient() {
    if (nodePort.isEmpty()) {
      nodePort = Optional.of(new NodePort(core, life::runAsReader));
      tickNodePort();
    }
    return nodePort.get().connect(life.now());
  }

  private void tickNodePort() {
    nodePort.orElseThrow().tick();
    schedule(NodePort.TICK, this::tickNodePort);
  }
}
