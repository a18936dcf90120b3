package io.quorate.app;

import io.quorate.bench.KubernetesLoad;
import io.quorate.bytes.Bytes;
import io.quorate.cli.Subcommand;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Amount;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyPlan;
import io.quorate.client.KeyRange;
import io.quorate.client.Lease;
import io.quorate.client.LoadGenerator;
import io.quorate.client.LoadPlan;
import io.quorate.client.Operation;
import io.quorate.client.ReadLevel;
import io.quorate.client.Watch;
import io.quorate.protocol.EngineName;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.flags.LogOutput;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/// `quorate aot-cache`: runs three nodes in this process under load for a few seconds, with each
/// engine.
///
/// The launcher starts it with the JVM options that turn this training run into the AOT cache (JEP
/// 483 and 515). The cache contains loaded and linked classes and method profiles, so that a server
/// starts faster.
@Command(
    name = "aot-cache",
    header = "Prepares fast server starts with the installed JDK.",
    description = {
      "",
      "Replaces the AOT cache beside the jars, which only one version of the JDK can use.",
      "Run it after the installation of another JDK, as the owner of the files."
    })
@SuppressWarnings("deprecation") // the load generator is deprecated for users only
final class AotCacheCommand extends Subcommand {
  private static final int NODES = 3;
  private static final int CLIENTS = 100;
  private static final long REQUESTS = 10_000;
  private static final int VALUE_SIZE = 256;
  private static final int UPDATES = 6_000;
  private static final int LEASED = 20_000;
  private static final String PREFIX = "leased/";

  @Override
  public Integer call() throws IOException, InterruptedException {
    LogbackSetup.configure(
        new LogOptions(
            LogOptions.Level.INFO, LogOptions.Format.JSON, List.of(new LogOutput.StandardError())));
    for (EngineName engine : EngineName.values()) {
      train(engine);
    }
    return 0;
  }

  private static void train(EngineName engine) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("quorate-training-");
    List<EtcdServer> servers = new ArrayList<>();
    LocalCluster cluster = Quorate.cluster(folder, NODES, List.of("--engine=" + engine.word()));
    boolean isSecure = engine == EngineName.RAFT;
    List<Endpoint> secure =
        isSecure ? KubernetesLoad.secure(cluster, folder.resolve("tls")) : List.of();
    List<ServerProcess> nodes = cluster.nodes();
    try {
      start(nodes, servers);
      List<Endpoint> endpoints = nodes.stream().map(ServerProcess::endpoint).toList();
      for (Operation operation :
          List.of(
              new Operation.Put(VALUE_SIZE),
              new Operation.Range(ReadLevel.LINEARIZABLE, VALUE_SIZE),
              new Operation.Txn(2, VALUE_SIZE))) {
        load(endpoints, operation);
      }
      endLease(endpoints);
      if (isSecure) {
        try (KubernetesLoad load = new KubernetesLoad(secure)) {
          load.warmUp(UPDATES);
        }
        servers.forEach(EtcdServer::close);
        servers.clear();
        start(nodes, servers); // with snapshots and state files
      }
    } finally {
      servers.forEach(EtcdServer::close);
      LocalCluster.delete(folder);
    }
  }

  private static void start(List<ServerProcess> nodes, List<EtcdServer> servers) {
    nodes.forEach(node -> servers.add(EtcdServer.start(ServerOptions.parse(node.flags()))));
    servers.forEach(server -> server.ready().join());
  }

  /// A lease with many keys, and a watcher of them. Otherwise the first one that ends on a new
  /// server would take twice as long.
  private static void endLease(List<Endpoint> endpoints) throws InterruptedException {
    try (EtcdClient client = EtcdClient.of(endpoints, Duration.ofSeconds(10));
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
            Duration.ofSeconds(10),
            1,
            1);
    try (LoadGenerator generator = LoadGenerator.connect(plan, _ -> {})) {
      generator.measure();
    }
  }
}
