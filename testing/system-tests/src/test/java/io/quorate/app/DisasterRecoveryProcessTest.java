package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.SessionState;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.FreePorts;
import io.quorate.zookeeper.client.NodeSession;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The procedures of `docs/disaster-recovery.md`, `docs/backup.md` and `docs/disks.md`, with
/// servers that have the default settings.
@CampaignTest
class DisasterRecoveryProcessTest {
  @TempDir private Path folder;

  private final List<Bytes> keys = new ArrayList<>();

  @Test
  void a_cluster_continues_from_volume_snapshots_of_different_moments() throws Exception {
    try (LocalCluster cluster = start(3)) {
      List<ServerProcess> nodes = cluster.nodes();
      SessionState session = new SessionState();
      long former =
          LocalCluster.await(
              "a timeline", () -> Optional.of(timeline(nodes.getLast())).filter(id -> id != 0));
      for (ServerProcess node : nodes) {
        nodes.forEach(this::put);
        nodes.forEach(this::put);
        read(node, session);
        node.signal("STOP");
        copy(node);
        node.signal("CONT");
      }
      // The last of them may not have been durable on the member that was copied last.
      keys.subList(keys.size() - nodes.size(), keys.size()).clear();
      nodes.forEach(ServerProcess::kill);
      for (ServerProcess node : nodes) {
        restoreCopy(node);
      }

      nodes.getLast().start();
      LocalCluster.await("the newest member", () -> LocalCluster.status(nodes.getLast()));
      LocalCluster.await(
          "the report",
          Duration.ofMinutes(2),
          () -> {
            nodes.stream().filter(node -> !node.isAlive()).forEach(ServerProcess::start);
            return nodes.stream()
                .filter(node -> Files.exists(node.dataFolder().resolve("recovered-quorum.txt")))
                .findAny();
          });
      nodes.forEach(node -> verify(cluster, node));
      for (ServerProcess node : nodes) {
        assertThat(LocalCluster.status(node).orElseThrow().revision()).isGreaterThan(1_000_000_000);
      }
      assertThat(timeline(nodes.getFirst()))
          .isEqualTo(timeline(nodes.getLast()))
          .isNotIn(0L, former);
      LocalCluster.await(
          "the new history",
          () ->
              Optional.of(nodes)
                  .filter(all ->
                      all.stream().anyMatch(DisasterRecoveryProcessTest::hasReplacedHistory)));
      assertThatThrownBy(() -> read(nodes.getLast(), session)).hasMessageContaining("session");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--bump-revision=1000", "--bump-revision=0", "--cluster-version=0.5"})
  void a_resumption_from_volume_snapshots_ends_the_sessions_of_zookeeper(String flag)
      throws Exception {
    Endpoint port = new Endpoint("127.0.0.1", FreePorts.find(1).getFirst());
    try (LocalCluster cluster = new LocalCluster(folder, 2, Quorate.server(), List.of(flag))) {
      ServerProcess newer =
          cluster.withFlags(
              cluster.nodes().getFirst(), "--zookeeper-listen=127.0.0.1:" + port.port());
      ServerProcess older = cluster.nodes().getLast();
      cluster.start();
      NodeSession session = attach(port, NodeSession.ofNew(Duration.ofMinutes(1))).orElseThrow();
      older.stop();
      copy(older);
      older.start();
      verify(cluster, older);
      assertThat(attach(port, session)).isPresent();
      older.stop();
      restoreCopy(older);

      LocalCluster.await(
          "the new history",
          Duration.ofMinutes(2),
          () -> {
            if (!older.isAlive()) {
              older.start();
            }
            return Optional.of(older).filter(DisasterRecoveryProcessTest::hasReplacedHistory);
          });
      verify(cluster, newer);
      assertThat(attach(port, session)).isEmpty();
    }
  }

  /// Empty if the session has expired.
  private static Optional<NodeSession> attach(Endpoint port, NodeSession session) {
    return LocalCluster.await(
        "the answer to a handshake",
        () -> {
          try (Socket socket = ZooKeeperClient.connect(port, session.timeout())) {
            return Optional.of(new ZooKeeperClient(port, socket, session, 0).receiveSession());
          } catch (IOException _) {
            return Optional.empty();
          }
        });
  }

  @Test
  void a_copy_of_one_member_becomes_a_cluster_again() throws Exception {
    try (LocalCluster cluster = start(3)) {
      List<ServerProcess> nodes = List.copyOf(cluster.nodes());
      ServerProcess survivor = nodes.getFirst();
      nodes.getLast().stop();
      put(survivor);
      survivor.stop();
      copy(survivor);
      nodes.get(1).stop();
      restoreCopy(survivor);

      String own = "--data-dir=" + survivor.dataFolder();
      String other = "--compare=" + nodes.getLast().dataFolder();
      assertThat(quorate("recover-quorum", own, other)).contains("Nothing was changed");
      assertThat(quorate("recover-quorum", own, other, "--yes")).contains("Recovered");
      cluster.others(survivor).forEach(cluster::remove);
      survivor.start();
      verify(cluster, survivor);
      verify(cluster, add(cluster, survivor));
    }
  }

  @Test
  void a_survivor_starts_with_force_new_cluster() {
    try (LocalCluster cluster = start(2)) {
      cluster.nodes().forEach(ServerProcess::kill);
      ServerProcess survivor = cluster.withFlags(cluster.nodes().getFirst(), "--force-new-cluster");
      cluster.others(survivor).forEach(cluster::remove);
      survivor.start();
      verify(cluster, survivor);
      ServerProcess added = add(cluster, survivor);
      verify(cluster, added);

      survivor.stop();
      survivor.start(); // the flag has stayed, and must not remove the new member
      verify(cluster, added);
    }
  }

  @Test
  void a_single_server_starts_from_a_copy_and_from_a_backup() throws Exception {
    try (LocalCluster cluster = start(1)) {
      ServerProcess node = cluster.nodes().getFirst();
      node.stop();
      copy(node);
      restoreCopy(node);
      node.start();
      verify(cluster, node);

      shell("quorate backup - --endpoints %s | gzip > backup.db.gz".formatted(node.endpoint()));
      node.stop();
      shell("gunzip --keep backup.db.gz");
      shell("quorate snapshot status backup.db");
      restore("quorate restore backup.db", node);
      verify(cluster, node);
    }
  }

  /// With the `etcdctl` and `etcdutl` of the image.
  @Test
  void the_runbook_of_etcd_restores_a_snapshot_with_a_higher_revision() throws Exception {
    try (LocalCluster cluster = start(1)) {
      ServerProcess node = cluster.nodes().getFirst();
      shell("etcdctl --endpoints=%s snapshot save backup.db".formatted(node.endpoint()));
      node.stop();
      restore(
          "etcdutl snapshot restore backup.db --bump-revision 1000000000 --mark-compacted", node);
      verify(cluster, node);
      assertThat(LocalCluster.status(node).orElseThrow().revision()).isGreaterThan(1_000_000_000);
      assertThat(Etcdctl.fails(node, "get", "k0", "--rev=2")).contains("compacted");
    }
  }

  @Test
  void a_member_without_a_majority_saves_a_snapshot() throws Exception {
    try (LocalCluster cluster = start(2)) {
      ServerProcess survivor = cluster.nodes().getFirst();
      cluster.nodes().getLast().kill();
      LocalCluster.await(
          "no leader", () -> LocalCluster.status(survivor).filter(status -> !status.knowsLeader()));
      String file = folder.resolve("backup.db").toString();
      quorate("snapshot", "save", file, "--endpoints=" + survivor.endpoint());
      assertThat(quorate("snapshot", "status", file)).contains("may be behind");

      survivor.stop();
      cluster.others(survivor).forEach(cluster::remove);
      ServerProcess alone = cluster.withFlags(survivor);
      restore("quorate restore backup.db", alone);
      verify(cluster, alone);
    }
  }

  @Test
  void the_directory_of_a_killed_member_is_saved_with_all_its_writes() throws Exception {
    try (LocalCluster cluster = start(2)) {
      ServerProcess survivor = cluster.nodes().getLast();
      String save =
          "snapshot save %s --data-dir %s"
              .formatted(folder.resolve("backup.db"), survivor.dataFolder());
      assertThatThrownBy(() -> quorate(save.split(" ", -1)))
          .hasMessageContaining("a running server uses");
      put(survivor);
      cluster.nodes().forEach(ServerProcess::kill);
      assertThat(quorate(save.split(" ", -1))).contains("Read the whole log");

      cluster.others(survivor).forEach(cluster::remove);
      ServerProcess alone = cluster.withFlags(survivor);
      restore("quorate restore backup.db", alone);
      verify(cluster, alone);
    }
  }

  @Test
  void an_older_copy_of_one_member_rebuilds_its_disk_at_the_second_start() throws Exception {
    try (LocalCluster cluster = start(3)) {
      ServerProcess node = cluster.nodes().getFirst();
      node.stop();
      copy(node);
      node.start();
      verify(cluster, node);
      cluster.nodes().forEach(this::put);
      node.stop();
      restoreCopy(node);

      node.start();
      assertThat(node.exitCode()).isOne();
      assertThat(node.lastLogLines()).contains("the directory is an older copy");
      node.start();
      verify(cluster, node);
    }
  }

  @Test
  void a_single_server_is_healthy_again_when_a_lost_value_is_written_and_compacted()
      throws Exception {
    try (LocalCluster cluster = start(1)) {
      ServerProcess node = cluster.nodes().getFirst();
      String endpoints = "--endpoints=" + node.endpoint();
      String backup = folder.resolve("backup.db").toString();
      Etcdctl.run(node, "put", "tea", "#".repeat(2 << 10));
      for (int i = 0; i < 4; i++) {
        Etcdctl.runWith("x".repeat(1 << 20), node.endpoint().toString(), "put", "large" + i);
      }
      // After a restore the value is only in a state file, and not in the log.
      quorate("backup", backup, endpoints);
      node.stop();
      restore("quorate restore backup.db", node);
      verify(cluster, node);
      node.stop();
      shell("LC_ALL=C sed -i 's/########/#######!/' %s/wal/*.state".formatted(node.dataFolder()));
      node.start();
      cluster.awaitReady(node);

      assertThat(Etcdctl.fails(node, "get", "tea")).contains("DataLoss");
      // A read finds the damaged page. A search in the background then finds its keys.
      String lost = awaitStatus(node, 1, "has lost values");
      assertThat(lost).contains("has lost values of the keys", "tea", "k0");
      Etcdctl.run(node, "put", "k0", "k0");
      Etcdctl.run(node, "put", "tea", "green");
      shell(
          "quorate compact %d %s"
              .formatted(LocalCluster.status(node).orElseThrow().revision(), endpoints));
      awaitStatus(node, 0, "leader");
      quorate("backup", backup, endpoints);
      verify(cluster, node);
    }
  }

  @Test
  void the_only_founder_stops_if_it_returns_empty_to_its_grown_cluster() {
    try (LocalCluster cluster = start(1)) {
      ServerProcess founder = cluster.nodes().getFirst();
      verify(cluster, add(cluster, founder));
      founder.kill();
      LocalCluster.delete(founder.dataFolder());
      for (String advice : List.of("quorate rejoin", "second-cluster.txt")) {
        founder.start();
        assertThat(founder.exitCode()).isOne();
        assertThat(founder.lastLogLines().lines().toList().getLast()).contains(advice);
      }
    }
  }

  private LocalCluster start(int size) {
    LocalCluster cluster = new LocalCluster(folder, size, Quorate.server(), List.of());
    try {
      cluster.start();
      put(cluster.nodes().getFirst());
      return cluster;
    } catch (RuntimeException | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  private static ServerProcess add(LocalCluster cluster, ServerProcess member) {
    ServerProcess added = cluster.newMember();
    try (EtcdClient client = client(member)) {
      var _ = client.addMember(List.of(added.peerUrl()));
    }
    added.start();
    return added;
  }

  private void put(ServerProcess node) {
    Bytes key = Bytes.utf8("k" + keys.size());
    try (EtcdClient client = client(node)) {
      LocalCluster.await(
          "a write",
          () -> Optional.of(client.put(key, key)).filter(Outcome.Done.class::isInstance));
    }
    keys.add(key);
  }

  private static boolean hasReplacedHistory(ServerProcess node) {
    Path record = node.dataFolder().resolve("recovered-quorum.txt");
    try {
      return Files.exists(record) && Files.readString(record).contains("under a new history");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long timeline(ServerProcess node) {
    try (EtcdClient client = client(node)) {
      return client.versions().timeline();
    }
  }

  private void read(ServerProcess node, SessionState session) {
    try (EtcdClient client = client(node)) {
      var _ = client.inSession(session).get(keys.getFirst(), ReadLevel.SEQUENTIAL);
    }
  }

  private void verify(LocalCluster cluster, ServerProcess node) {
    cluster.awaitReady(node);
    put(node);
    try (EtcdClient client = client(node)) {
      assertThat(keys).allMatch(key -> client.get(key, ReadLevel.SERIALIZABLE).first().isPresent());
    }
  }

  /// Replaces the directory of a stopped single server with a command, and starts the server.
  private void restore(String command, ServerProcess node) throws IOException {
    LocalCluster.delete(node.dataFolder());
    shell(
        "%1$s --data-dir %2$s --name %3$s --initial-cluster %3$s=%4$s --initial-advertise-peer-urls %4$s"
            .formatted(command, node.dataFolder(), node.name(), node.peerUrl()));
    node.start();
  }

  /// Runs a line of the manual, with the programs of the image.
  private String shell(String line) throws IOException {
    Path programs = folder.resolve("bin");
    if (Files.notExists(programs)) {
      Files.createDirectory(programs);
      for (String name : List.of("quorate", "etcdctl", "etcdutl")) {
        Files.createSymbolicLink(programs.resolve(name), Checkout.ROOT.resolve("quorate"));
      }
    }
    return Quorate.process(List.of("bash", "-o", "pipefail", "-c", line))
        .in(folder)
        .variable("PATH", programs + ":" + System.getenv("PATH"))
        .runChecked();
  }

  private static String awaitStatus(ServerProcess node, int exitCode, String part) {
    return LocalCluster.await(
        "exit code %d and '%s' from quorate status".formatted(exitCode, part),
        () -> {
          StringWriter text = new StringWriter();
          PrintWriter out = new PrintWriter(text, true);
          int actual = QuorateCommand.run(out, out, "status", "--endpoints=" + node.endpoint());
          return Optional.of(text.toString())
              .filter(all -> actual == exitCode && all.contains(part));
        });
  }

  private Path copyOf(ServerProcess node) {
    return folder.resolve(node.name() + ".copy");
  }

  private void copy(ServerProcess node) throws IOException, InterruptedException {
    Child.of("cp", "-a", node.dataFolder().toString(), copyOf(node).toString()).runChecked();
  }

  private void restoreCopy(ServerProcess node) throws IOException {
    LocalCluster.delete(node.dataFolder());
    Files.move(copyOf(node), node.dataFolder());
  }

  private static EtcdClient client(ServerProcess node) {
    return EtcdClient.of(node.endpoint(), Duration.ofSeconds(30));
  }

  private static String quorate(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(QuorateCommand.run(out, out, arguments)).as(text::toString).isZero();
    return text.toString();
  }
}
