package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// ZooKeeper's clients and a cluster whose members fail.
@Timeout(120)
class ZooKeeperClusterTest {
  private static final RetryNTimes RETRIES = new RetryNTimes(200, 100);
  private static final int EPHEMERAL = 1;
  private static final int NO_NODE = -101;

  private final List<Integer> ports = FreePorts.find(3);
  private final List<TestServer> servers = new ArrayList<>();
  private final List<CuratorFramework> clients = new ArrayList<>();

  @TempDir private Path folder;

  @BeforeEach
  void start() {
    List<Integer> peers = FreePorts.find(3);
    for (int i = 0; i < 3; i++) {
      servers.add(
          TestServer.member(
              i,
              peers,
              folder.resolve("" + i),
              "--heartbeat-interval=50",
              "--election-timeout=500",
              "--zookeeper-listen=127.0.0.1:" + ports.get(i)));
    }
  }

  @AfterEach
  void stop() {
    clients.forEach(CuratorFramework::close);
    servers.forEach(TestServer::close);
  }

  /// A client of all members that begins with one of them.
  private CuratorFramework client(int first) {
    String addresses =
        IntStream.range(0, 3)
            .mapToObj(i -> "127.0.0.1:" + ports.get((first + i) % 3))
            .collect(Collectors.joining(","));
    CuratorFramework client = CuratorFrameworkFactory.newClient(addresses, 15_000, 15_000, RETRIES);
    client.start();
    clients.add(client);
    return client;
  }

  private int leader() {
    for (int i = 0; i < 3; i++) {
      boolean leads =
          servers
              .get(i)
              .keyspaces()
              .find("zookeeper")
              .filter(keyspace -> keyspace.status().engine().leads())
              .isPresent();
      if (leads) {
        return i;
      }
    }
    return -1;
  }

  @Test
  void locks_caches_and_counters_survive_the_death_of_the_leader() throws Exception {
    CuratorFramework holder = client(0);
    CuratorFramework other = client(1);
    InterProcessMutex held = new InterProcessMutex(holder, "/lock");
    held.acquire();
    long session = holder.getZookeeperClient().getZooKeeper().getSessionId();
    DistributedAtomicLong counter = new DistributedAtomicLong(other, "/counter", RETRIES);
    assertThat(counter.increment().succeeded()).isTrue();
    try (CuratorCache cache = CuratorCache.build(other, "/cached")) {
      cache.start();
      holder.create().forPath("/cached", "0".getBytes(UTF_8));
      servers.getFirst().await("the cache", () -> cache.size() == 1);

      servers.get(leader()).server().kill();

      assertThat(new InterProcessMutex(other, "/lock").acquire(1, TimeUnit.SECONDS)).isFalse();
      assertThat(counter.increment().postValue()).isEqualTo(2);
      holder.setData().forPath("/cached", "1".getBytes(UTF_8));
      servers
          .getFirst()
          .await(
              "the change",
              () -> new String(cache.get("/cached").orElseThrow().getData(), UTF_8).equals("1"));
    }
    assertThat(holder.getZookeeperClient().getZooKeeper().getSessionId()).isEqualTo(session);
    held.release();
    assertThat(new InterProcessMutex(other, "/lock").acquire(20, TimeUnit.SECONDS)).isTrue();
  }

  @SlowTest
  @Test
  void a_session_ends_when_its_client_is_not_heard_and_never_before() throws Exception {
    servers.getFirst().await("the keyspace", () -> serves(0) && serves(1) && serves(2));
    try (RawTreeClient talking = new RawTreeClient(ports.get(0));
        RawTreeClient silent = new RawTreeClient(ports.get(1));
        RawTreeClient late = new RawTreeClient(ports.get(2))) {
      talking.connect(0, new byte[16], 4000);
      long begun = System.nanoTime();
      Session session = silent.connect(0, new byte[16], 4000);
      for (RawTreeClient client : List.of(talking, silent)) {
        String path = client == talking ? "/talking" : "/silent";
        client.call(RawTreeClient.CREATE, new Record().text(path).text("").open().i32(EPHEMERAL));
      }
      talking.call(RawTreeClient.SYNC, new Record().text("/"));
      servers
          .getFirst()
          .await("the end of the silent session", () -> error(talking, "/silent") == NO_NODE);
      assertThat(System.nanoTime() - begun).isGreaterThan(TimeUnit.SECONDS.toNanos(4));
      assertThat(error(talking, "/talking")).isZero();
      assertThat(silent.isEnded()).isTrue();
      assertThat(late.connect(session.id(), session.password(), 4000).id()).isZero();
    }
  }

  private static int error(RawTreeClient client, String path) {
    try {
      return client.call(RawTreeClient.EXISTS, new Record().text(path).bool(false)).error();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void unused_containers_and_nodes_with_a_ttl_are_deleted() throws Exception {
    CuratorFramework client = client(0);
    client.create().withMode(CreateMode.CONTAINER).forPath("/container");
    client.create().forPath("/container/child");
    client.create().withTtl(100).withMode(CreateMode.PERSISTENT_WITH_TTL).forPath("/short");
    client.delete().forPath("/container/child");
    servers
        .getFirst()
        .await("their deletion", () -> !exists(client, "/container") && !exists(client, "/short"));
  }

  private static boolean exists(CuratorFramework client, String path) {
    try {
      return client.checkExists().forPath(path) != null;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void a_client_that_was_connected_to_a_dead_server_finds_everything_at_another_one()
      throws IOException {
    servers.getFirst().await("the keyspace", () -> leader() >= 0 && serves(0) && serves(1));
    try (RawTreeClient client = new RawTreeClient(ports.get(0));
        RawTreeClient same = new RawTreeClient(ports.get(1))) {
      Session session = client.connect(0, new byte[16], 10_000);
      assertThat(client.create("/mine", "x").error()).isZero();
      servers.getFirst().server().kill();
      assertThat(same.connect(session.id(), session.password(), 10_000).id())
          .isEqualTo(session.id());
      assertThat(same.call(RawTreeClient.GET_DATA, new Record().text("/mine").bool(false)).error())
          .isZero();
    }
  }

  private boolean serves(int server) {
    try (RawTreeClient client = new RawTreeClient(ports.get(server))) {
      return client.connect(0, new byte[16], 10_000).id() != 0;
    } catch (IOException _) {
      return false;
    }
  }
}
