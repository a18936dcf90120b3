package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.NodeStatus;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Transactions;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.ListedRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Three servers of each release are replaced by servers of this build, one after the other, while
/// clients work.
@CampaignTest
@ParameterizedClass
@MethodSource("releases")
@Timeout(600)
class UpgradeProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes TRANSFERS = Bytes.utf8("transfers");

  @TempDir private static Path folders;
  private static Path folder;
  private static ReleaseBuild earlier;

  @Parameter private String release;

  static List<String> releases() throws IOException {
    return ListedRelease.all().stream().map(ListedRelease::number).toList();
  }

  @BeforeParameterizedClassInvocation
  static void build(String release) throws IOException {
    folder = Files.createDirectory(folders.resolve(release));
    earlier = ReleaseBuild.of(release);
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void no_acknowledged_write_is_lost_when_the_leader_is_upgraded_first(EngineName engine)
      throws Exception {
    upgrade(engine, true);
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void no_acknowledged_write_is_lost_when_the_leader_is_upgraded_last(EngineName engine)
      throws Exception {
    upgrade(engine, false);
  }

  /// A cluster of the earlier revision that takes snapshots often.
  private static LocalCluster cluster(EngineName engine, String name) throws IOException {
    return new LocalCluster(
        Files.createDirectories(folder.resolve(engine.word() + "-" + name)),
        3,
        earlier.serverCommand(),
        List.of(
            "--engine=" + engine.word(),
            "--heartbeat-interval=100",
            "--election-timeout=1000",
            "--snapshot-count=200",
            "--snapshot-catchup-entries=50",
            "--log-format=console"));
  }

  private static ServerProcess restart(
      LocalCluster cluster, ServerProcess node, List<String> command) {
    node.stop();
    ServerProcess restarted = cluster.withCommand(node, command);
    restarted.start();
    cluster.awaitReady(restarted);
    return restarted;
  }

  private static void upgrade(EngineName engine, boolean leaderFirst) throws Exception {
    try (LocalCluster cluster = cluster(engine, leaderFirst ? "leader-first" : "leader-last")) {
      cluster.start();
      try (EtcdClient client = client(cluster.nodes().getFirst())) {
        client.createKeyspace("north");
        client.createKeyspace("south");
      }
      AtomicBoolean over = new AtomicBoolean();
      SessionWriter session = SessionWriter.start(cluster, Bytes.utf8("session"), over);
      Transfers transfers = new Transfers(cluster, over);
      AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
      writes.during(() -> {
        ServerProcess leader = cluster.leader();
        List<ServerProcess> order = new ArrayList<>(cluster.others(leader));
        order.add(leaderFirst ? 0 : order.size(), leader);
        for (ServerProcess node : order) {
          node.stop();
          writes.awaitProgress();
          var _ = restart(cluster, node, Quorate.command(List.of("server")));
          writes.awaitProgress();
          transfers.awaitMore();
        }
      });
      over.set(true);
      writes.verify();
      session.verify(cluster.nodes().getFirst());
      transfers.verify();
      requireNoDivergence(cluster);
    }
  }

  private static void requireNoDivergence(LocalCluster cluster) {
    for (ServerProcess node : cluster.nodes()) {
      assertThat(Metrics.metric(node, "quorate_diverged_replicas")).isZero();
    }
  }

  /// Each revision sends the other a snapshot, creates keyspaces and coordinates transactions. A
  /// member can go back to the earlier revision.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_cluster_of_both_revisions_works(EngineName engine) throws Exception {
    try (LocalCluster cluster = cluster(engine, "mixed")) {
      cluster.start();
      AcknowledgedWrites writes = new AcknowledgedWrites(cluster);
      writes.during(() -> {
        ServerProcess upgraded =
            restart(cluster, cluster.nodes().getFirst(), Quorate.command(List.of("server")));
        useKeyspaces(cluster, cluster.nodes().get(0));
        useKeyspaces(cluster, cluster.nodes().get(1));
        useKeyspaces(cluster, cluster.nodes().get(2));
        for (ServerProcess leader : List.of(upgraded, cluster.nodes().getLast())) {
          moveLeaderTo(cluster, leader);
          ServerProcess away = cluster.nodes().get(leader == upgraded ? 1 : 0);
          away.stop();
          int kept = writes.count() + 600;
          while (writes.count() < kept) {
            writes.awaitProgress();
          }
          away.start();
          cluster.awaitReady(away);
          long revision = revision(leader);
          LocalCluster.await(
              away.name() + " to catch up",
              () -> Optional.of(revision(away)).filter(reached -> reached >= revision));
        }
        ServerProcess second =
            restart(cluster, cluster.nodes().get(1), Quorate.command(List.of("server")));
        writes.awaitProgress();
        var _ = restart(cluster, second, earlier.serverCommand());
        writes.awaitProgress();
      });
      writes.verify();
      requireNoDivergence(cluster);
    }
  }

  private static long revision(ServerProcess node) {
    return LocalCluster.status(node).map(NodeStatus::revision).orElse(0L);
  }

  private static void moveLeaderTo(LocalCluster cluster, ServerProcess target) {
    long id = LocalCluster.status(target).orElseThrow().memberId();
    LocalCluster.await(
        target.name() + " to lead",
        () -> {
          ServerProcess leader = cluster.leader();
          if (leader != target) {
            ManagedChannel channel = channel(leader);
            try {
              var _ =
                  MaintenanceGrpc.newBlockingStub(channel)
                      .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
            } catch (StatusRuntimeException _) {
              return Optional.empty(); // another one leads by now
            } finally {
              var _ = channel.shutdownNow();
            }
          }
          return Optional.of(cluster.leader()).filter(target::equals);
        });
  }

  private static ManagedChannel channel(ServerProcess node) {
    return NettyChannelBuilder.forAddress("127.0.0.1", node.endpoint().port())
        .usePlaintext()
        .build();
  }

  /// Creates keyspaces through this member, writes to them in transactions, and drops one.
  private static void useKeyspaces(LocalCluster cluster, ServerProcess node) {
    String kept = "kept-by-" + node.name();
    String dropped = "dropped-by-" + node.name();
    try (EtcdClient client = client(node)) {
      client.createKeyspace(kept);
      client.createKeyspace(dropped);
      Bytes value = Bytes.utf8(node.name());
      try (Transactions transactions = Transactions.of(List.of(node.endpoint()), TIMEOUT)) {
        Outcome<Boolean> outcome =
            transactions.run(attempt -> {
              attempt.put(kept, TRANSFERS, value);
              attempt.put(dropped, TRANSFERS, value);
              return true;
            });
        assertThat(outcome).isEqualTo(new Outcome.Done<>(true));
      }
      for (ServerProcess other : cluster.nodes()) {
        try (EtcdClient reader = client(other)) {
          assertThat(reader.inKeyspace(kept).get(TRANSFERS, ReadLevel.LINEARIZABLE).first())
              .hasValueSatisfying(found -> assertThat(found.value()).isEqualTo(value));
        }
      }
      client.dropKeyspace(dropped);
    }
  }

  /// Writes the data folders that `StoredDataTest` opens, for a release that has none yet.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  @EnabledIfSystemProperty(named = "quorate.rewrite", matches = "true")
  void write_stored_data_for_later_releases(EngineName engine) throws Exception {
    String name = "stored-by-%s-%s.zip".formatted(release, engine.word());
    Path file = Checkout.ROOT.resolve("app/src/test/resources/io/quorate/app").resolve(name);
    assumeTrue(Files.notExists(file), "the file exists");
    Path data = Files.createDirectories(folder.resolve("sample-" + engine.word()));
    int nodesPort = LocalCluster.freePorts(1).getFirst();
    List<String> flags =
        List.of(
            "--engine=" + engine.word(),
            "--zookeeper-listen=127.0.0.1:" + nodesPort,
            StoredSample.QUOTA,
            "--snapshot-count=100",
            "--snapshot-catchup-entries=10");
    try (LocalCluster cluster = new LocalCluster(data, 1, earlier.serverCommand(), flags)) {
      cluster.start();
      ServerProcess node = cluster.nodes().getFirst();
      ManagedChannel channel = channel(node);
      StoredSample sample = new StoredSample(channel);
      sample.write();
      String description;
      try (StoredNodes nodes = new StoredNodes(nodesPort)) {
        nodes.write();
        description = sample.describe() + nodes.describe();
      }
      var _ = channel.shutdownNow();
      node.stop();
      StoredDataFile.pack(node.dataFolder(), description, file);
    }
  }

  private static EtcdClient client(ServerProcess node) {
    return EtcdClient.of(node.endpoint(), TIMEOUT);
  }

  /// Transactions that count, each in two keyspaces.
  private static final class Transfers {
    private final LocalCluster cluster;
    private final AtomicInteger committed = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final Thread thread;

    Transfers(LocalCluster cluster, AtomicBoolean over) {
      this.cluster = cluster;
      this.thread = Thread.ofVirtual().start(() -> work(over));
    }

    private void work(AtomicBoolean over) {
      List<Endpoint> endpoints = cluster.nodes().stream().map(ServerProcess::endpoint).toList();
      try (Transactions transactions = Transactions.of(endpoints, TIMEOUT)) {
        while (!over.get()) {
          Outcome<Boolean> outcome =
              transactions.run(attempt -> {
                String count = attempt.get("north", TRANSFERS).map(Bytes::toUtf8).orElse("0");
                Bytes next = Bytes.utf8(Integer.toString(Integer.parseInt(count) + 1));
                attempt.put("north", TRANSFERS, next);
                attempt.put("south", TRANSFERS, next);
                return true;
              });
          switch (outcome) {
            case Outcome.Done<Boolean> _ -> committed.incrementAndGet();
            case Outcome.Unknown<Boolean> _ -> unknown.incrementAndGet();
            case Outcome.Failed<Boolean> _ -> LocalCluster.pause();
          }
        }
      }
    }

    void awaitMore() {
      int target = committed.get() + 5;
      LocalCluster.await(
          "5 more transactions", () -> Optional.of(committed.get()).filter(now -> now >= target));
    }

    /// Each that was acknowledged has taken effect in both keyspaces.
    void verify() throws InterruptedException {
      thread.join();
      for (ServerProcess node : cluster.nodes()) {
        try (EtcdClient client = client(node)) {
          int north = count(client.inKeyspace("north"));
          assertThat(north).isBetween(committed.get(), committed.get() + unknown.get());
          assertThat(count(client.inKeyspace("south"))).isEqualTo(north);
        }
      }
    }

    private static int count(EtcdClient client) {
      return client
          .get(TRANSFERS, ReadLevel.LINEARIZABLE)
          .first()
          .map(found -> Integer.parseInt(found.value().toUtf8()))
          .orElseThrow();
    }
  }
}
