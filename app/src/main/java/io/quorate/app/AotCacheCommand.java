package io.quorate.app;

import io.quorate.bench.load.Concurrently;
import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LoadLoop;
import io.quorate.bench.load.Tenant;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.cli.CommandFailedException;
import io.quorate.cli.MetricsPage;
import io.quorate.cli.Subcommand;
import io.quorate.client.Amount;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyPlan;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Lease;
import io.quorate.client.LoadGenerator;
import io.quorate.client.LoadPlan;
import io.quorate.client.Operation;
import io.quorate.client.ReadLevel;
import io.quorate.client.Watch;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;

/// `quorate aot-cache`: the training runs for the AOT caches (JEP 483 and 515), which contain
/// loaded and linked classes and method profiles.
///
/// A JVM loads all classes of its cache when it starts. So each cache is recorded by a process that
/// does nothing else: one member of a cluster under load, and one that runs the usual commands. The
/// other members and the clients run here. The launcher names the JVM options, the files and the
/// server's class path.
@Command(
    name = "aot-cache",
    header = "Prepares fast starts with the installed JDK.",
    description = {
      "",
      "Replaces the AOT caches beside the jars, which only one version of the JDK can use.",
      "Run it after the installation of another JDK, as the owner of the files."
    })
@SuppressWarnings("deprecation") // the load generator is deprecated for users only
final class AotCacheCommand extends Subcommand {
  private static final int NODES = 3;
  private static final List<String> FLAGS =
      List.of("--snapshot-count=400", "--snapshot-catchup-entries=100");
  private static final int CLIENTS = 100;
  private static final long REQUESTS = 4_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int VALUE_SIZE = 256;
  private static final int UPDATES = 2_000;
  private static final int TENANTS = 60;
  private static final Duration UPDATE_INTERVAL = Duration.ofMillis(20);
  private static final Duration ABSENCE = Duration.ofSeconds(2);
  private static final int LEASED = 10_000;
  private static final String PREFIX = "leased/";

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("quorate-training-");
    List<EtcdServer> others = new ArrayList<>();
    List<String> command =
        recording("server", "-cp", property("server.classPath"), ServerMain.class.getName());
    try (LocalCluster cluster = new LocalCluster(folder, NODES, command, FLAGS)) {
      List<Endpoint> secure = KubernetesLoad.secure(cluster, folder.resolve("tls"));
      ServerProcess recorded = cluster.nodes().getFirst();

      for (ServerProcess node : cluster.others(recorded)) {
        others.add(startHere(node));
      }
      others.forEach(server -> server.ready().join());
      trainRestarts(cluster, secure, others);
      trainForwarding(secure);
      var _ = MetricsPage.of(secure.getFirst()); // probes take the same way
      for (int role = 0; role < 2; role++) {
        moveLeader(cluster, role == 0 ? cluster.nodes().getLast() : recorded);
        train(recorded.endpoint(), secure);
      }
      endLease(List.of(recorded.endpoint()));

      Process commands =
          recordCommands(recorded.endpoint(), secure.getFirst(), folder.resolve("tls"));
      int exitCode = commands.waitFor();
      recorded.stop();
      return exitCode;
    } finally {
      others.forEach(EtcdServer::close);
      LocalCluster.delete(folder);
    }
  }

  private static EtcdServer startHere(ServerProcess node) {
    return EtcdServer.start(ServerOptions.parse(node.flags()));
  }

  /// Starts the recorded member as in a rolling restart: it replays its log, catches up, and then
  /// takes over from the next member. Code that was optimised without these branches would be
  /// discarded just when the cluster is short of a member.
  private static void trainRestarts(
      LocalCluster cluster, List<Endpoint> secure, List<EtcdServer> others)
      throws InterruptedException {
    ServerProcess recorded = cluster.nodes().getFirst();
    List<Tenant> tenants = Tenant.numbered(TENANTS, Tenant.Access.KEYSPACE);
    try (KubernetesLoad load = KubernetesLoad.ofTenants(tenants)) {
      try (EtcdServer earlierRun = startHere(recorded);
          EtcdClient client = EtcdClient.of(secure.get(1), TIMEOUT)) {
        earlierRun.ready().join();
        Concurrently.forEach(tenants, tenant -> client.createKeyspace(tenant.name()));
        load.connect(secure.get(1));
        load.warmUp(UPDATES / 4);
      }
      load.warmUp(UPDATES / 8);
      try (KubernetesLoad single = new KubernetesLoad(secure.subList(1, NODES))) {
        single.warmUp(UPDATES / 4); // so that it also loads a snapshot
      }
      recorded.start();
      cluster.awaitReady(recorded);
      load.connect(secure.getFirst());
      load.warmUp(UPDATES / 4); // a method has no profile during its first calls
      LoadLoop updates =
          load.start(Long.MAX_VALUE, UPDATE_INTERVAL.toNanos(), new LoadLoop.Tally());
      try {
        others.removeLast().close();
        Thread.sleep(ABSENCE);
        others.add(startHere(cluster.nodes().getLast()));
        others.getLast().ready().join();
      } finally {
        updates.stop().await();
      }
    }
  }

  /// Each member holds one keyspace, and gets calls for all.
  private static void trainForwarding(List<Endpoint> secure) throws InterruptedException {
    List<Tenant> tenants =
        IntStream.range(0, NODES)
            .mapToObj(i -> new Tenant("placed-" + i, Tenant.Access.KEYSPACE))
            .toList();
    try (EtcdClient client = EtcdClient.of(secure, TIMEOUT);
        KubernetesLoad load = KubernetesLoad.ofTenants(tenants)) {
      tenants.forEach(tenant ->
          client.keyspaceAdmin().create(tenant.name(), KeyspaceOptions.NONE.withReplicas(1)));
      secure.forEach(load::connect);
      load.warmUp(UPDATES / 4);
    }
  }

  /// The command line of a JVM that writes a cache when it ends.
  private static List<String> recording(String cache, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(property(cache + ".options").strip().split("\\s+", -1)));
    command.add("-XX:AOTCacheOutput=" + property(cache + ".file"));
    command.addAll(List.of(arguments));
    return command;
  }

  private static String property(String name) {
    return Optional.ofNullable(System.getProperty("quorate.aot." + name))
        .orElseThrow(() -> new CommandFailedException("only the launcher 'quorate' can run this"));
  }

  private static Process recordCommands(Endpoint plain, Endpoint secure, Path tls)
      throws IOException {
    return Child.of(
            recording(
                "commands",
                CommandTraining.class.getName(),
                plain.toString(),
                secure.toString(),
                tls.toString()))
        .outputTo(Redirect.DISCARD)
        .start();
  }

  private void moveLeader(LocalCluster cluster, ServerProcess target) {
    try (EtcdClient client = EtcdClient.of(target.endpoint(), TIMEOUT)) {
      String member = Long.toHexString(client.status().memberId());
      var _ =
          QuorateCommand.run(
              out(), err(), "move-leader", member, "--endpoints=" + cluster.endpoints());
    }
  }

  private static void train(Endpoint recorded, List<Endpoint> secure) throws InterruptedException {
    try (KubernetesLoad load = new KubernetesLoad(secure)) {
      load.warmUp(UPDATES);
      load.sendRareRequests();
    }
    load(List.of(recorded), new Operation.Put(VALUE_SIZE));
    load(List.of(recorded), new Operation.Range(ReadLevel.LINEARIZABLE, VALUE_SIZE));
  }

  /// A lease with many keys, and a watcher of them. Otherwise the first one that ends on a new
  /// server would take twice as long.
  private static void endLease(List<Endpoint> endpoints) throws InterruptedException {
    try (EtcdClient client = EtcdClient.of(endpoints, TIMEOUT);
        Watch watch = client.watch(KeyRange.prefix(Bytes.utf8(PREFIX)))) {
      Lease lease = client.lease(Duration.ofSeconds(60));
      List<CompletableFuture<?>> puts = new ArrayList<>();
      for (int i = 0; i < LEASED; i++) {
        puts.add(client.putAsync(Bytes.utf8(PREFIX + i), Bytes.EMPTY, lease));
      }
      puts.forEach(CompletableFuture::join);
      lease.close();
      var _ = watch.next();
    }
  }

  private static void load(List<Endpoint> endpoints, Operation operation)
      throws InterruptedException {
    LoadPlan plan =
        new LoadPlan(
            endpoints,
            NODES,
            CLIENTS,
            operation,
            new KeyPlan(8, 10_000, false),
            false,
            0,
            new Amount.Requests(REQUESTS),
            TIMEOUT,
            1,
            1);
    try (LoadGenerator generator = LoadGenerator.connect(plan, _ -> {})) {
      generator.measure();
    }
  }
}
