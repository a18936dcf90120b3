package io.quorate.verify;

import io.quorate.client.NodeStatus;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.time.Duration;

/// What the clients of a server speak, for questions about its state.
enum Protocol {
  ETCD {
    @Override
    boolean isReady(ServerProcess node) {
      return LocalCluster.status(node).filter(NodeStatus::knowsLeader).isPresent();
    }

    @Override
    boolean leads(ServerProcess node) {
      return LocalCluster.status(node).filter(NodeStatus::leads).isPresent();
    }
  },
  ZOOKEEPER {
    @Override
    boolean isReady(ServerProcess node) {
      return ZooKeeperClient.mode(node.endpoint(), TIMEOUT).isPresent();
    }

    @Override
    boolean leads(ServerProcess node) {
      return ZooKeeperClient.mode(node.endpoint(), TIMEOUT).filter("leader"::equals).isPresent();
    }
  };

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  abstract boolean isReady(ServerProcess node);

  abstract boolean leads(ServerProcess node);
}
