package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Transactions;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.ListedRelease;
import io.quorate.testsupport.NightlyTest;
import io.quorate.testsupport.RewriteTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Servers of a release are replaced by servers of this build, and back, while clients work.
@CampaignTest
@Timeout(600)
class UpgradeProcessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes TRANSFERS = Bytes.utf8("transfers");
  private static final List<String> THIS_BUILD = Quorate.command(List.of("server"));
  private static final String PREVIOUS_VERSION = ListedRelease.previous().number();
  private static final List<String> PINNED =
      Quorate.command(List.of("server", "--cluster-version=" + PREVIOUS_VERSION));

  private static List<String> previous;

  @TempDir private Path folder;

  @BeforeAll
  static void buildPreviousRelease() throws IOException {
    previous = ReleaseBuild.previous().serverCommand();
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void no_acknowledged_write_is_lost_when_the_leader_is_upgraded_first(EngineName engine)
      throws Exception {
    upgrade(previous, engine, true);
  }

  @NightlyTest
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void no_acknowledged_write_is_lost_when_the_leader_is_upgraded_last(EngineName engine)
      throws Exception {
    upgrade(previous, engine, false);
  }

  /// Outside the nightly campaign, each way back is tested with one engine.
  private static List<EngineName> engines(EngineName usual) {
    return Effort.current() == Effort.NIGHTLY ? List.of(EngineName.values()) : List.of(usual);
  }

  static List<EngineName> usuallyRaft() {
    return engines(EngineName.RAFT);
  }

  static List<EngineName> usuallyMultiPaxos() {
    return engines(EngineName.MULTI_PAXOS);
  }

  @ParameterizedTest
  @MethodSource("usuallyMultiPaxos")
  void members_step_back_while_one_member_runs_the_previous_release(EngineName engine)
      throws Exception {
    try (UpgradedCluster cluster = new UpgradedCluster(folder, engine, previous)) {
      cluster.servers().start();
      cluster.underWrites(() -> {
        upgradeTwoMembers(cluster, THIS_BUILD);
        cluster.restartAfterBulkWrites(2, previous); // both of its peers run this build
      });
      cluster.restartOnOwnData(previous, 0, 1);
      cluster.requireKnownMessages();
    }
  }

  @ParameterizedTest
  @MethodSource("usuallyRaft")
  void every_member_steps_back_while_the_version_is_pinned(EngineName engine) throws Exception {
    try (UpgradedCluster cluster = new UpgradedCluster(folder, engine, previous)) {
      cluster.servers().start();
      cluster.underWrites(() -> {
        upgradeTwoMembers(cluster, PINNED);
        cluster.restart(2, PINNED);
        assertThat(cluster.clusterVersions()).hasSize(3).containsOnly(PREVIOUS_VERSION);
        cluster.restartAfterBulkWrites(2, previous); // both of its peers run this build
      });
      cluster.member(0).kill(); // one member also leaves the log of a crash
      cluster.restartOnOwnData(previous, 0, 1);
      cluster.requireKnownMessages();
    }
  }

  @Test
  void the_version_rises_when_the_last_pin_is_gone_and_that_ends_the_way_back() throws Exception {
    try (UpgradedCluster cluster = new UpgradedCluster(folder, EngineName.RAFT, PINNED)) {
      cluster.servers().start();
      cluster.underWrites(() -> {
        cluster.restart(0, THIS_BUILD);
        cluster.restart(1, THIS_BUILD);
        assertThat(cluster.clusterVersions()).hasSize(3).containsOnly(PREVIOUS_VERSION);
        cluster.restart(2, THIS_BUILD);
        awaitRaise(cluster);

        cluster.member(0).stop();
        ServerProcess refused = cluster.servers().withCommand(cluster.member(0), previous);
        refused.start();
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.lastLogLines()).contains("cannot start the server");
        cluster.restart(0, THIS_BUILD);
      });
    }
  }

  static Stream<Arguments> verdictsOfMixedClusters() {
    return Stream.of(
        Arguments.of("0.5", "NOT CHECKED"), Arguments.of(PREVIOUS_VERSION, "No problem found"));
  }

  @ParameterizedTest
  @MethodSource("verdictsOfMixedClusters")
  void the_status_of_both_builds_is_true_while_both_run(String release, String verdict)
      throws Exception {
    List<String> older = ReleaseBuild.of(release).serverCommand();
    try (UpgradedCluster cluster = new UpgradedCluster(folder, EngineName.RAFT, older)) {
      cluster.servers().start();
      cluster.underWrites(() -> cluster.restart(0, THIS_BUILD));
      ServerProcess upgraded = cluster.member(0);
      ServerProcess earlier = cluster.member(1);
      List<String> ours = Quorate.command(List.of());

      assertThat(command(ours, upgraded, "status").runChecked()).contains(verdict);
      assertThat(command(ours, earlier, "status").runChecked()).contains(verdict);
      assertThat(command(older.subList(0, 1), upgraded, "status").run().exitCode()).isZero();
      String[] safeToStop = {"member", "safe-to-stop", earlier.name()};
      assertThat(command(ours, upgraded, safeToStop).run().exitCode()).isZero();

      cluster.member(2).kill();

      assertThat(command(ours, upgraded, safeToStop).run().exitCode()).isOne();
      Child.Result status = command(ours, upgraded, "status").run();
      assertThat(status.exitCode()).isOne();
      assertThat(status.output()).contains("member " + cluster.member(2).name());
    }
  }

  private static Child command(List<String> program, ServerProcess node, String... arguments) {
    return Quorate.process(program)
        .arguments(arguments)
        .arguments("--endpoints=" + node.endpoint());
  }

  static Stream<Arguments> olderReleases() {
    return ListedRelease.all().stream()
        .filter(release -> !release.equals(ListedRelease.previous()))
        .flatMap(release ->
            Stream.of(EngineName.values()).map(engine -> Arguments.of(release.number(), engine)));
  }

  @NightlyTest
  @ParameterizedTest
  @MethodSource("olderReleases")
  void an_older_release_is_upgraded_with_the_leader_first(String release, EngineName engine)
      throws Exception {
    upgrade(ReleaseBuild.of(release).serverCommand(), engine, true);
  }

  @NightlyTest
  @ParameterizedTest
  @MethodSource("olderReleases")
  void an_older_release_is_upgraded_with_the_leader_last(String release, EngineName engine)
      throws Exception {
    upgrade(ReleaseBuild.of(release).serverCommand(), engine, false);
  }

  @NightlyTest
  @ParameterizedTest
  @MethodSource("olderReleases")
  void an_older_release_and_this_build_form_a_cluster(String release, EngineName engine)
      throws Exception {
    List<String> older = ReleaseBuild.of(release).serverCommand();
    try (UpgradedCluster cluster = new UpgradedCluster(folder, engine, older)) {
      cluster.servers().start();
      cluster.underWrites(() -> {
        upgradeTwoMembers(cluster, THIS_BUILD);
        cluster.restartAfterBulkWrites(2, older); // both of its peers run this build
      });
    }
  }

  /// Writes the data directories that `StoredDataTest` opens, if the previous release has none yet.
  @RewriteTask
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void write_stored_data_of_the_previous_release(EngineName engine) throws Exception {
    Path file =
        Checkout.ROOT
            .resolve("app/src/test/resources/io/quorate/app")
            .resolve(StoredDataFile.name(ListedRelease.previous().number(), engine));
    if (Files.notExists(file)) {
      StoredDataWriter.write(previous, engine, folder, file);
    }
  }

  private void upgrade(List<String> from, EngineName engine, boolean leaderFirst) throws Exception {
    try (UpgradedCluster cluster = new UpgradedCluster(folder, engine, from)) {
      LocalCluster servers = cluster.servers();
      servers.start();
      try (EtcdClient client = client(cluster.member(0))) {
        client.createKeyspace("north");
        client.createKeyspace("south");
      }
      AtomicBoolean over = new AtomicBoolean();
      SessionWriter session = SessionWriter.start(servers, Bytes.utf8("session"), over);
      Transfers transfers = new Transfers(servers, over);
      try {
        cluster.underWrites(() -> {
          ServerProcess leader = servers.leader();
          List<ServerProcess> order = new ArrayList<>(servers.others(leader));
          order.add(leaderFirst ? 0 : order.size(), leader);
          for (ServerProcess node : order) {
            cluster.restart(servers.nodes().indexOf(node), THIS_BUILD);
            transfers.awaitMore();
          }
        });
      } finally {
        over.set(true);
      }
      session.verify(cluster.member(0));
      transfers.verify();
      awaitRaise(cluster);
    }
  }

  /// Waits until the cluster version of each member is the number of this build.
  private static void awaitRaise(UpgradedCluster cluster) {
    List<String> raised =
        Collections.nCopies(3, Quorate.version().replaceAll("^(\\d+\\.\\d+).*", "$1"));
    var _ =
        LocalCluster.await(
            "the cluster versions " + raised,
            Duration.ofMinutes(1),
            () -> Optional.of(cluster.clusterVersions()).filter(raised::equals));
  }

  /// Upgrades the members 0 and 1. The first one gets a snapshot from the earlier release, and both
  /// builds create keyspaces and coordinate transactions.
  private static void upgradeTwoMembers(UpgradedCluster cluster, List<String> command)
      throws IOException {
    cluster.restartAfterBulkWrites(0, command);
    useKeyspaces(cluster.servers(), cluster.member(0));
    useKeyspaces(cluster.servers(), cluster.member(1));
    cluster.restart(1, command);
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
