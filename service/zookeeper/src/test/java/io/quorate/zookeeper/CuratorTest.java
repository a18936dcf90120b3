package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.TestServer;
import io.quorate.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.Watcher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Curator's recipes work as with ZooKeeper.
@Timeout(60)
class CuratorTest {
  private static final RetryNTimes RETRIES = new RetryNTimes(50, 100);

  private static TestServer server;
  private static int port;

  private final List<CuratorFramework> clients = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) {
    port = FreePorts.find(1).getFirst();
    server = TestServer.alone(folder, TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + port);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void closeClients() {
    clients.forEach(CuratorFramework::close);
  }

  private CuratorFramework client() {
    return client("");
  }

  /// @param root the node that the client takes for the root
  private CuratorFramework client(String root) {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient("127.0.0.1:" + port + root, 10_000, 10_000, RETRIES);
    client.start();
    clients.add(client);
    return client;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void a_mutex_excludes_others() throws Exception {
    AtomicInteger inside = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 3; i++) {
      InterProcessMutex mutex = new InterProcessMutex(client(), "/mutex");
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  for (int turn = 0; turn < 10; turn++) {
                    mutex.acquire();
                    most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                    inside.decrementAndGet();
                    mutex.release();
                  }
                } catch (Exception e) {
                  failures.add(e);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(failures).isEmpty();
    assertThat(most).hasValue(1);
  }

  @Test
  void another_candidate_leads_when_the_leader_closes() throws Exception {
    LeaderLatch first = new LeaderLatch(client(), "/leader", "first");
    first.start();
    first.await();
    try (LeaderLatch second = new LeaderLatch(client(), "/leader", "second")) {
      second.start();
      server.await("both candidates", () -> participants(second) == 2);
      assertThat(second.getLeader().getId()).isEqualTo("first");
      clients.getFirst().close();
      second.await();
      assertThat(second.hasLeadership()).isTrue();
    }
  }

  private static int participants(LeaderLatch latch) {
    try {
      return latch.getParticipants().size();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void a_cache_follows_a_part_of_the_tree() throws Exception {
    CuratorFramework writer = client();
    writer.create().forPath("/cached", bytes("0"));
    writer.create().forPath("/cached/a", bytes("1"));
    try (CuratorCache cache = CuratorCache.build(client(), "/cached")) {
      cache.start();
      server.await("the first nodes", () -> cache.size() == 2);
      writer.setData().forPath("/cached/a", bytes("2"));
      writer.create().creatingParentsIfNeeded().forPath("/cached/b/c", bytes("3"));
      writer.delete().forPath("/cached/a");
      server.await("all changes", () -> cache.size() == 3 && cache.get("/cached/b/c").isPresent());
      assertThat(cache.get("/cached/a")).isEmpty();
      assertThat(cache.get("/cached/b/c").orElseThrow().getData()).isEqualTo(bytes("3"));
    }
  }

  @Test
  void barriers_hold_all_until_the_last_one_has_come() throws Exception {
    DistributedBarrier barrier = new DistributedBarrier(client(), "/barrier");
    barrier.setBarrier();
    CountDownLatch passed = new CountDownLatch(1);
    DistributedBarrier same = new DistributedBarrier(client(), "/barrier");
    Thread.ofVirtual()
        .start(() -> {
          try {
            same.waitOnBarrier();
            passed.countDown();
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
    barrier.removeBarrier();
    assertThat(passed.await(20, TimeUnit.SECONDS)).isTrue();

    DistributedDoubleBarrier one = new DistributedDoubleBarrier(client(), "/double", 2);
    DistributedDoubleBarrier two = new DistributedDoubleBarrier(client(), "/double", 2);
    Thread other =
        Thread.ofVirtual()
            .start(() -> {
              try {
                two.enter();
                two.leave();
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            });
    assertThat(one.enter(20, TimeUnit.SECONDS)).isTrue();
    assertThat(one.leave(20, TimeUnit.SECONDS)).isTrue();
    other.join();
  }

  @Test
  void a_counter_loses_no_increment() throws Exception {
    DistributedAtomicLong counter = new DistributedAtomicLong(client(), "/counter", RETRIES);
    DistributedAtomicLong same = new DistributedAtomicLong(client(), "/counter", RETRIES);
    for (int i = 0; i < 10; i++) {
      assertThat(counter.increment().succeeded()).isTrue();
      assertThat(same.increment().succeeded()).isTrue();
    }
    assertThat(counter.get().postValue()).isEqualTo(20);
  }

  @Test
  void a_client_can_use_a_part_of_the_tree_as_its_root() throws Exception {
    CuratorFramework all = client();
    all.create().forPath("/part");
    CuratorFramework part = client("/part");
    BlockingQueue<String> changed = new LinkedBlockingQueue<>();
    part.watchers()
        .add()
        .usingWatcher((Watcher) event -> changed.add(event.getPath()))
        .forPath("/a");
    assertThat(part.create().forPath("/a", bytes("1"))).isEqualTo("/a");
    assertThat(all.getData().forPath("/part/a")).isEqualTo(bytes("1"));
    assertThat(changed.poll(30, TimeUnit.SECONDS)).isEqualTo("/a");
  }

  @Test
  void a_transaction_changes_everything_or_nothing() throws Exception {
    CuratorFramework client = client();
    client
        .transaction()
        .forOperations(
            client.transactionOp().create().forPath("/t", bytes("1")),
            client.transactionOp().setData().forPath("/t", bytes("2")));
    assertThat(client.getData().forPath("/t")).isEqualTo(bytes("2"));
  }
}
