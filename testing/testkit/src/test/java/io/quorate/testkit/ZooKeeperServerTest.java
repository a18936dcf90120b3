package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A server for the tests of an application that uses ZooKeeper.
@Timeout(120)
class ZooKeeperServerTest {
  private static ZooKeeper connect(QuorateServer server) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            server.zooKeeperConnectString(),
            10_000,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            });
    assertThat(connected.await(60, TimeUnit.SECONDS)).isTrue();
    return client;
  }

  @Test
  void zookeepers_clients_find_the_server_and_no_nodes_of_the_last_test() throws Exception {
    try (QuorateServer server = QuorateServer.start(1, "--zookeeper-listen=127.0.0.1:0")) {
      ZooKeeper first = connect(server);
      first.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertThat(first.exists("/a", false)).isNotNull();
      first.close();
      server.reset();
      ZooKeeper second = connect(server);
      assertThat(second.exists("/a", false)).isNull();
      second.close();
    }
  }

  @Test
  void a_server_without_the_port_says_how_to_get_one() {
    try (QuorateServer server = QuorateServer.start()) {
      assertThatThrownBy(server::zooKeeperConnectString)
          .hasMessageContaining("start(1, \"--zookeeper-listen=127.0.0.1:0\")");
    }
  }
}
