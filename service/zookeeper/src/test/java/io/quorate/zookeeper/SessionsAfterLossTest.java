package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackup;
import io.quorate.server.TestServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A session that may have seen a lost history expires.
@SlowTest
@Timeout(120)
class SessionsAfterLossTest {
  /// No such session expires during a test.
  private static final int LONG_MILLIS = 60_000;

  private final int port = FreePorts.find(1).getFirst();

  @TempDir private Path folder;

  @Test
  void after_a_restore_curator_reports_the_loss_and_a_released_lock_becomes_free()
      throws Exception {
    List<ConnectionState> states = new CopyOnWriteArrayList<>();
    try (CuratorFramework holder = curator(5_000);
        CuratorFramework late = curator(LONG_MILLIS)) {
      holder.getConnectionStateListenable().addListener((_, state) -> states.add(state));
      long lateSession;
      try (TestServer server = start("data")) {
        holder.start();
        InterProcessMutex released = new InterProcessMutex(holder, "/released");
        released.acquire();
        restore(server, 1000);
        released.release();
        late.start();
        new InterProcessMutex(late, "/taken").acquire();
        lateSession = late.getZookeeperClient().getZooKeeper().getSessionId();
      }

      try (TestServer server = start("restored")) {
        server.await("a new connection", () -> states.getLast() == ConnectionState.RECONNECTED);
        assertThat(states).contains(ConnectionState.LOST);
        assertThat(new InterProcessMutex(late, "/released").acquire(30, TimeUnit.SECONDS)).isTrue();
        assertThat(late.getZookeeperClient().getZooKeeper().getSessionId())
            .isNotEqualTo(lateSession);
      }
    }
  }

  @Test
  void a_lock_in_the_backup_is_not_free_before_the_timeout_of_its_session() throws Exception {
    Holder holder;
    try (TestServer server = start("data")) {
      holder = lock("/lock");
      restore(server, 1000);
    }
    Holder next;
    try (TestServer _ = start("restored")) {
      assertThat(continues(holder)).isFalse();
      assertThat(exists("/lock")).isTrue();
      next = lock("/next");
    }
    try (TestServer _ = start("restored")) {
      assertThat(List.of(holder, next)).map(this::continues).containsExactly(false, true);
    }
  }

  @Test
  void without_a_jump_only_sessions_that_have_seen_more_than_the_backup_expire() throws Exception {
    Holder idle;
    Holder ahead;
    try (TestServer server = start("data");
        RawTreeClient client = new RawTreeClient(port)) {
      Session session = client.connect(0, new byte[16], LONG_MILLIS);
      idle = lock("/lock");
      server.awaitTimeline();
      restore(server, 0);
      ahead = new Holder(session, client.create("/lost", "").zxid());
    }
    try (TestServer _ = start("restored")) {
      Holder next = lock("/next");
      assertThat(next.seenZxid).isGreaterThan(ahead.seenZxid);

      assertThat(continues(ahead)).isFalse();
      assertThat(continues(idle)).isTrue();
      assertThat(continues(new Holder(idle.session, next.seenZxid))).isTrue();
      assertThat(continues(new Holder(next.session, next.seenZxid + 100))).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"0.6, 1000, true", "0.6, 0, true", "0.5, 1000, false"})
  void a_quorum_recovery_ends_all_sessions(String version, long added, boolean awaitsTimeout)
      throws Exception {
    Path data = folder.resolve("data");
    String[] flags = {"--zookeeper-listen=127.0.0.1:" + port, "--cluster-version=" + version};
    Holder holder;
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT, flags)) {
      holder = lock("/lock");
      server.await(
          "the version", () -> server.keyspaces().timeline().isSupported() == awaitsTimeout);
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(data.resolve("wal"))) {
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(added);
    }
    try (TestServer _ = TestServer.alone(data, TestServer.TIGHT, flags)) {
      assertThat(continues(holder)).isFalse();
      assertThat(exists("/lock")).isEqualTo(awaitsTimeout);
      assertThat(continues(lock("/next"))).isTrue();
    }
  }

  private record Holder(Session session, long seenZxid) {}

  private Holder lock(String path) throws IOException {
    try (RawTreeClient client = new RawTreeClient(port)) {
      Session session = client.connect(0, new byte[16], LONG_MILLIS);
      Record ephemeral = new Record().text(path).text("").open().i32(1);
      return new Holder(session, client.call(RawTreeClient.CREATE, ephemeral).zxid());
    }
  }

  private boolean continues(Holder holder) throws IOException {
    return RawTreeClient.continues(port, holder.session, holder.seenZxid);
  }

  private boolean exists(String path) throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      return client.call(RawTreeClient.EXISTS, new Record().text(path).bool(false)).error() == 0;
    }
  }

  private TestServer start(String name) {
    return TestServer.alone(
        folder.resolve(name), TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + port);
  }

  /// Creates the directory `restored` from a backup of the present state.
  private void restore(TestServer server, long addedRevisions) throws IOException {
    Path file = folder.resolve("backup.db");
    ZooKeeperBackupTest.save(server, "*", file);
    ServerOptions options =
        ServerOptions.parse(List.of("--data-dir=" + folder.resolve("restored")));
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      var _ = new Restore(backup, options, addedRevisions, _ -> {}).run();
    }
  }

  private CuratorFramework curator(int sessionMillis) {
    return CuratorFrameworkFactory.newClient(
        "127.0.0.1:" + port, sessionMillis, sessionMillis, new RetryNTimes(100, 100));
  }
}
