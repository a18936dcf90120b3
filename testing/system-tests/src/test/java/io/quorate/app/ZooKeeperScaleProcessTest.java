package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.NightlyTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Servers with very many of ZooKeeper's sessions and watches. The tests print what they measure.
/// `-Dquorate.zookeeper.sessions=N` and `-Dquorate.zookeeper.watches=N` change the size; each
/// session needs a file descriptor of the server and one of the test. One test has
/// `-Dquorate.zookeeper.turns=N` times as many sessions, whose clients take turns.
@NightlyTest
@Timeout(1200)
class ZooKeeperScaleProcessTest {
  private static final int SESSIONS = Integer.getInteger("quorate.zookeeper.sessions", 10_000);
  private static final int WATCHES = Integer.getInteger("quorate.zookeeper.watches", 1_000_000);
  private static final int TURNS = Integer.getInteger("quorate.zookeeper.turns", 2);
  private static final String HEAP = "-Xmx" + System.getProperty("quorate.zookeeper.heap", "3g");

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir private Path folder;

  private LocalCluster cluster(int size, List<Integer> ports) throws IOException {
    List<String> command = new ArrayList<>(Quorate.java(Main.class.getName(), HEAP));
    command.add(ServerCommand.NAME);
    LocalCluster cluster = new LocalCluster(folder, size, command, List.of("--log-format=console"));
    for (int i = 0; i < size; i++) {
      var _ =
          cluster.withFlags(cluster.nodes().get(i), "--zookeeper-listen=127.0.0.1:" + ports.get(i));
    }
    cluster.start();
    return cluster;
  }

  @Test
  void one_member_serves_many_sessions_and_watches() throws Exception {
    List<Integer> ports = LocalCluster.freePorts(1);
    try (LocalCluster cluster = cluster(1, ports);
        ManyNodeClients clients = new ManyNodeClients(SESSIONS, TIMEOUT)) {
      ServerProcess server = cluster.nodes().getFirst();
      long empty = liveBytes(server);
      clients.use(ports);
      assertThat(clients.run(clients::areAttached, PATIENCE)).isTrue();
      long withSessions = liveBytes(server);
      clients.watch(WATCHES / SESSIONS);
      assertThat(clients.run(clients::areAnswered, PATIENCE)).isTrue();
      long withWatches = liveBytes(server);
      System.out.printf(
          "%d sessions: %d bytes of heap each; %d watches: %d bytes each; resident: %s%n",
          SESSIONS,
          (withSessions - empty) / SESSIONS,
          WATCHES,
          (withWatches - withSessions) / WATCHES,
          resident(server));
      assertThat(clients.run(() -> false, TIMEOUT)).isFalse();
      assertThat(clients.areAttached()).isTrue();
      assertThat(clients.expired()).isZero();
    }
  }

  /// For more sessions than a process may have connections.
  @Test
  void one_member_keeps_many_sessions_whose_clients_take_turns() throws Exception {
    List<Integer> ports = LocalCluster.freePorts(1);
    List<ManyNodeClients> groups = new ArrayList<>();
    try (LocalCluster cluster = cluster(1, ports)) {
      ServerProcess server = cluster.nodes().getFirst();
      long empty = liveBytes(server);
      for (int i = 0; i < TURNS; i++) {
        groups.add(new ManyNodeClients(SESSIONS, TIMEOUT_MAX));
      }
      long start = System.nanoTime();
      takeTurns(groups, ports);
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      System.out.printf(
          "%d sessions were opened in %d s; without a connection: %d bytes of heap each; %s%n",
          TURNS * SESSIONS,
          took.toSeconds(),
          (liveBytes(server) - empty) / (TURNS * SESSIONS),
          resident(server));
      takeTurns(groups, ports);
      assertThat(groups).allSatisfy(clients -> assertThat(clients.expired()).isZero());
    } finally {
      for (ManyNodeClients clients : groups) {
        clients.close();
      }
    }
  }

  private static void takeTurns(List<ManyNodeClients> groups, List<Integer> ports)
      throws IOException {
    for (ManyNodeClients clients : groups) {
      clients.use(ports);
      assertThat(clients.run(clients::areAttached, PATIENCE)).isTrue();
      clients.leave();
    }
  }

  @Test
  void clients_of_a_dead_member_are_served_within_their_timeout() throws Exception {
    List<Integer> ports = LocalCluster.freePorts(3);
    try (LocalCluster cluster = cluster(3, ports);
        ManyNodeClients clients = new ManyNodeClients(SESSIONS, TIMEOUT)) {
      clients.use(ports.subList(0, 1));
      assertThat(clients.run(clients::areAttached, PATIENCE)).isTrue();
      clients.use(ports.subList(1, 3));
      cluster.nodes().getFirst().kill();
      assertThat(clients.run(() -> !clients.areAttached(), TIMEOUT)).isTrue();
      assertThat(clients.run(clients::areAttached, PATIENCE)).isTrue();
      System.out.printf(
          "%d clients were without a server for %d ms at most%n",
          SESSIONS, clients.longestLoss().toMillis());
      assertThat(clients.expired()).isZero();
      assertThat(clients.longestLoss()).isLessThan(TIMEOUT);
    }
  }

  /// What remains in the heap after a full collection.
  private static long liveBytes(ServerProcess server) throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram = Child.of(jcmd, "" + server.pid(), "GC.class_histogram").runChecked();
    String total = histogram.lines().reduce("", (_, last) -> last);
    assertThat(total).startsWith("Total");
    return Long.parseLong(total.strip().split(" +")[2]);
  }

  private static String resident(ServerProcess server) throws IOException {
    return Files.readAllLines(Path.of("/proc", "" + server.pid(), "status")).stream()
        .filter(line -> line.startsWith("VmRSS"))
        .findFirst()
        .orElse("");
  }
}
