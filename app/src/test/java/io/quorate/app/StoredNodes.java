package io.quorate.app;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/// The nodes of ZooKeeper's clients in a [StoredSample], written and described with ZooKeeper's own
/// client.
final class StoredNodes implements AutoCloseable {
  /// The flag that lets a stored session outlast the test that opens it.
  static final String LONG_SESSIONS = "--zookeeper-max-session-timeout=1h";

  private static final int SESSION_MILLIS = 3_600_000;

  /// Enough for a snapshot, so that some nodes are in it and others in the log.
  private static final int WRITES = 150;

  private final ZooKeeper client;

  StoredNodes(int port) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    client =
        new ZooKeeper(
            "127.0.0.1:" + port,
            SESSION_MILLIS,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            });
    connected.await();
  }

  /// Nodes of all kinds, with versions, permissions and a quota. The ephemeral ones are stored if
  /// the server stops before this client is closed.
  void write() throws KeeperException, InterruptedException {
    create("/ephemeral-in-snapshot", Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    for (String path : List.of("/kept", "/kept/changed", "/kept/empty", "/deleted")) {
      create(path, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
    writeQuota("/kept", "count=100,bytes=-1");
    for (int i = 0; i < WRITES; i++) {
      var _ = client.setData("/kept/changed", ("value" + i).getBytes(), i);
    }
    client.delete("/deleted", 0);
    for (int i = 0; i < 3; i++) {
      create("/kept/number-", Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    }
    create("/container", Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
    create("/container/child", Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    create("/read-only", Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    create("/ephemeral-in-log", Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
  }

  /// Creates the nodes that the command `setquota` creates.
  private void writeQuota(String path, String limits) throws KeeperException, InterruptedException {
    create(Quotas.quotaPath(path), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    create(Quotas.limitPath(path), limits, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    create(Quotas.statPath(path), "count=0,bytes=0", Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  private void create(String path, List<ACL> permissions, CreateMode mode)
      throws KeeperException, InterruptedException {
    create(path, path, permissions, mode);
  }

  private void create(String path, String data, List<ACL> permissions, CreateMode mode)
      throws KeeperException, InterruptedException {
    var _ = client.create(path, data.getBytes(), permissions, mode);
  }

  String describe() throws KeeperException, InterruptedException {
    StringBuilder text = new StringBuilder();
    describe("/", text);
    return text.toString();
  }

  private void describe(String path, StringBuilder text)
      throws KeeperException, InterruptedException {
    Stat stat = new Stat();
    byte[] data = client.getData(path, false, stat);
    text.append(
        "node %s=%s, %s, %s%n"
            .formatted(
                path,
                data == null ? "(none)" : new String(data),
                stat.toString().strip().replace("\n", ""),
                client.getACL(path, null)));
    for (String child : client.getChildren(path, false).stream().sorted().toList()) {
      describe(path.equals("/") ? "/" + child : path + "/" + child, text);
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
