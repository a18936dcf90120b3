package io.quorate.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.EtcdBackup;
import io.quorate.backup.TreeSurvey;
import io.quorate.backup.ZooKeeperDirectory;
import io.quorate.server.TestServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SystemTest;
import io.quorate.zookeeper.RawTreeClient.Record;
import io.quorate.zookeeper.RawTreeClient.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.persistence.SnapStream.StreamMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Imports the directories that a real ZooKeeper has written, and exports them for it.
@SystemTest
@Timeout(120)
@ResourceLock("compression of snapshots")
class ZooKeeperImportTest {
  private static final long FIRST_ZXID = 70_000L << 32;

  private final int port = FreePorts.find(1).getFirst();
  @TempDir private Path folder;

  private RealZooKeeper zooKeeper() throws IOException, InterruptedException {
    return new RealZooKeeper(folder.resolve("data"), folder.resolve("logs"), port);
  }

  private ZooKeeperDirectory.Content read() throws IOException {
    return ZooKeeperDirectory.read(folder.resolve("data"), Optional.of(folder.resolve("logs")));
  }

  private TestServer startWith(ZooKeeperDirectory.Content content) throws IOException {
    Path data = folder.resolve("quorate");
    var _ =
        Restore.ofZooKeeper(content, ServerOptions.parse(List.of("--data-dir=" + data)), _ -> {})
            .run();
    return TestServer.alone(data, TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + port);
  }

  private ZooKeeper client() throws IOException {
    ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, 30_000, _ -> {});
    client.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
    return client;
  }

  @ParameterizedTest
  @EnumSource(StreamMode.class)
  void every_stat_and_counter_is_kept(StreamMode compression) throws Exception {
    SnapStream.setStreamMode(compression);
    Map<String, String> before;
    try (RealZooKeeper zooKeeper = zooKeeper()) {
      zooKeeper.server().setZxid(FIRST_ZXID);
      ZooKeeper client = client();
      fill(client, "/in-snapshot");
      zooKeeper.server().takeSnapshot();
      fill(client, "/in-log");
      client.setData("/in-snapshot", null, -1);
      before = describe(client);
      client.close();
    } finally {
      SnapStream.setStreamMode(StreamMode.CHECKED);
    }

    assertThat(read().warnings()).isEmpty();
    try (TestServer server = startWith(read())) {
      ZooKeeper client = client();
      assertThat(describe(client)).containsExactlyEntriesOf(before);
      for (String root : List.of("/in-snapshot", "/in-log")) {
        Stat stat = new Stat();
        assertThat(
                client.create(
                    root + "/queue/n-",
                    null,
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT_SEQUENTIAL,
                    stat))
            .endsWith("n-0000000003");
        assertThat(stat.getCzxid()).isGreaterThan(FIRST_ZXID + (1L << 32));
        assertThatThrownBy(() -> create(client, root + "/limited/a", CreateMode.PERSISTENT))
            .isInstanceOf(KeeperException.QuotaExceededException.class);
        client.delete(root + "/container/child", -1);
      }
      server.await(
          "the end of containers", () -> server.metric("zk_znode_count") == before.size() + 2);
      assertThat(client.exists("/in-log/container", false)).isNull();
      client.close();
    }
  }

  private static void fill(ZooKeeper client, String root)
      throws KeeperException, InterruptedException {
    create(client, root, CreateMode.PERSISTENT);
    create(client, root + "/queue", CreateMode.PERSISTENT);
    create(client, root + "/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL);
    create(client, root + "/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL);
    client.delete(create(client, root + "/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL), -1);
    client.multi(
        List.of(
            Op.setData(root + "/queue", new byte[1], -1),
            Op.setData(root + "/queue", new byte[2], -1)));
    client.setACL(root + "/queue", Ids.CREATOR_ALL_ACL, -1);
    create(client, root + "/container", CreateMode.CONTAINER);
    create(client, root + "/container/child", CreateMode.PERSISTENT);
    client.create(
        root + "/ttl",
        new byte[3],
        Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT_WITH_TTL,
        null,
        1_000_000);
    create(client, root + "/limited", CreateMode.PERSISTENT);
    create(client, Quotas.quotaPath(root), CreateMode.PERSISTENT);
    create(client, Quotas.quotaPath(root + "/limited"), CreateMode.PERSISTENT);
    StatsTrack limits = new StatsTrack();
    limits.setCountHardLimit(1);
    client.create(
        Quotas.limitPath(root + "/limited"),
        limits.getStatsBytes(),
        Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT);
    create(client, Quotas.statPath(root + "/limited"), CreateMode.PERSISTENT);
  }

  private static String create(ZooKeeper client, String path, CreateMode mode)
      throws KeeperException, InterruptedException {
    return client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
  }

  /// Everything about each znode but the four reserved ones, whose zxid 0 is not kept.
  private static Map<String, String> describe(ZooKeeper client)
      throws KeeperException, InterruptedException {
    Map<String, String> all = new TreeMap<>();
    for (String path : ZKUtil.listSubTreeBFS(client, "/")) {
      Stat stat = new Stat();
      String data = Arrays.toString(client.getData(path, false, stat));
      if (stat.getCtime() != 0) {
        all.put(path, data + client.getACL(path, null) + stat);
      }
    }
    return all;
  }

  @Test
  void a_session_continues_with_its_ephemeral_znodes_and_watches() throws Exception {
    Session session;
    long seen;
    try (RealZooKeeper _ = zooKeeper();
        RawTreeClient client = new RawTreeClient(port)) {
      session = client.connect(0, new byte[16], 30_000);
      seen =
          client
              .call(RawTreeClient.CREATE, new Record().text("/lock").text("").open().i32(1))
              .zxid();
    }

    try (TestServer _ = startWith(read());
        RawTreeClient client = new RawTreeClient(port);
        RawTreeClient other = RawTreeClient.connected(port)) {
      assertThat(RawTreeClient.continues(port, session, seen + 1))
          .as("a client that is ahead of the directory")
          .isFalse();
      assertThat(RawTreeClient.continues(port, session, 1L << 32))
          .as("a client that has seen only an election")
          .isTrue();
      assertThat(client.connect(session.id(), session.password(), 30_000).id())
          .isEqualTo(session.id());
      assertThat(
              client
                  .call(
                      RawTreeClient.SET_WATCHES,
                      new Record().i64(seen).texts("/lock").texts().texts())
                  .error())
          .isZero();
      assertThat(other.create("/lock", "").error()).isEqualTo(-110);
      client.send(RawTreeClient.CLOSE, new Record());
      assertThat(client.readEvent().path()).isEqualTo("/lock");
      assertThat(other.create("/lock", "").error()).isZero();
    }
  }

  @Test
  void missing_files_are_refused_and_a_damaged_snapshot_is_replaced_by_the_logs() throws Exception {
    for (int start = 0; start < 3; start++) { // each has a log and a snapshot of its own
      try (RealZooKeeper _ = zooKeeper();
          RawTreeClient client = RawTreeClient.connected(port)) {
        client.create("/" + start, "");
      }
    }
    assertThatThrownBy(() -> ZooKeeperDirectory.read(folder.resolve("data"), Optional.empty()))
        .hasMessageContaining("--zookeeper-log-dir");

    for (String snapshot : List.of("snapshot.2", "snapshot.4")) {
      Files.write(folder.resolve("data/version-2").resolve(snapshot), new byte[50]);
    }
    Path empty = Files.createFile(folder.resolve("logs/version-2/log.7"));
    ZooKeeperDirectory.Content content = read();
    assertThat(empty).exists();
    assertThat(content.znodes()).isEqualTo(7);
    assertThat(content.warnings()).hasSize(2).allMatch(warning -> warning.contains("is damaged"));

    Files.delete(folder.resolve("logs/version-2/log.3"));
    assertThatThrownBy(this::read)
        .hasMessageContaining("after zxid 0x2: the next transaction is 0x5");
  }

  /// The settings are static, so the test writes what a server with them would.
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void a_snapshot_may_lack_its_digest_and_its_last_zxid(boolean hasDigest, boolean hasZxid)
      throws Exception {
    DataTree tree =
        new DataTree() {
          @Override
          public boolean serializeZxidDigest(OutputArchive out) throws IOException {
            return hasDigest && super.serializeZxidDigest(out);
          }

          @Override
          public boolean serializeLastProcessedZxid(OutputArchive out) throws IOException {
            return hasZxid && super.serializeLastProcessedZxid(out);
          }
        };
    tree.createNode("/a", new byte[0], Ids.OPEN_ACL_UNSAFE, 0, 1, 7, 1);
    Path files = Files.createDirectory(folder.resolve("version-2"));
    new FileSnap(files.toFile())
        .serialize(tree, Map.of(), files.resolve("snapshot.7").toFile(), false);

    ZooKeeperDirectory.Content content = ZooKeeperDirectory.read(folder, Optional.of(folder));

    assertThat(content.warnings()).isEmpty();
    assertThat(content.znodes()).isEqualTo(5);
  }

  @Test
  void only_the_last_log_may_end_within_its_header() throws Exception {
    try (RealZooKeeper _ = zooKeeper();
        RawTreeClient client = RawTreeClient.connected(port)) {
      client.create("/a", "");
    }
    Files.writeString(folder.resolve("logs/version-2/log.3"), "ZKLG");
    assertThat(read().znodes()).isEqualTo(5);
    assertThat(read().warnings())
        .singleElement()
        .asString()
        .contains("log.3 ends within its header");

    Files.writeString(folder.resolve("logs/version-2/log.9"), "ZKLG");
    assertThatThrownBy(this::read)
        .hasMessageContaining("after zxid 0x2: a log ends within its header");
  }

  @Test
  void the_files_of_a_running_server_tell_sizes_and_identities_without_a_login() throws Exception {
    List<ACL> acl =
        Stream.of(
                new Id("world", "anyone"),
                new Id("digest", "ann:" + "A".repeat(27) + "="),
                new Id("digest", "bob:" + "A".repeat(43) + "="),
                new Id("own", "eve"),
                new Id("sasl", "kafka"),
                new Id("x509", "CN=a"))
            .map(id -> new ACL(Perms.ALL, id))
            .toList();
    try (RealZooKeeper zooKeeper = zooKeeper();
        RawTreeClient _ = RawTreeClient.connected(port)) {
      DataTree tree = zooKeeper.server().getZKDatabase().getDataTree();
      tree.createNode("/a", new byte[10], acl, 0, 1, 1, 1);
      tree.createNode("/b", new byte[20], acl, 0, 2, 1, 1);
      zooKeeper.server().takeSnapshot();

      TreeSurvey survey = read().survey();

      assertThat(survey.dataBytes()).isEqualTo(30);
      assertThat(survey.largestData()).isEqualTo(new TreeSurvey.Largest("/b", 20));
      assertThat(survey.largestChildList()).isEqualTo(new TreeSurvey.Largest("/", 23));
      assertThat(survey.identities())
          .allMatch(each -> each.znodes() == 2)
          .extracting(each -> each.name() + " " + each.isSupported())
          .containsExactly(
              "digest:bob false", "own:eve false", "sasl:kafka true", "x509:CN=a true");
      assertThat(read().warnings()).singleElement().asString().startsWith("2 identities");
    }
  }

  @Test
  void an_export_returns_every_stat_and_counter_to_zookeeper() throws Exception {
    try (RealZooKeeper _ = zooKeeper()) {
      ZooKeeper client = client();
      fill(client, "/imported");
      client.close();
    }
    Path file = folder.resolve("backup.db");
    Map<String, String> before;
    try (TestServer server = startWith(read())) {
      ZooKeeper client = client();
      fill(client, "/später");
      client.setData("/imported", null, -1);
      create(client, "/lock", CreateMode.EPHEMERAL);
      before = describe(client);
      ZooKeeperBackupTest.save(server, file);
      client.close();
    }

    Path exported = folder.resolve("exported");
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThat(ZooKeeperDirectory.write(backup, exported).warnings())
          .satisfiesExactly(
              ttl -> assertThat(ttl).startsWith("2 znodes have a TTL"),
              sessions -> assertThat(sessions).startsWith("1 sessions did not begin in ZooKeeper"));
      assertThatThrownBy(() -> ZooKeeperDirectory.write(backup, exported))
          .hasMessageContaining("move that folder aside");
    }

    try (RealZooKeeper zooKeeper = new RealZooKeeper(exported, exported, port)) {
      ZooKeeper client = client();
      assertThat(describe(client)).containsExactlyEntriesOf(before);
      DataTree tree = zooKeeper.server().getZKDatabase().getDataTree();
      for (String root : List.of("/imported", "/später")) {
        assertThat(create(client, root + "/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL))
            .endsWith("n-0000000003");
        assertThat(tree.getContainers()).contains(root + "/container");
        assertThat(tree.getNode(root + "/ttl").stat.getEphemeralOwner())
            .isEqualTo(EphemeralType.TTL.toEphemeralOwner(1_000_000));
        assertThatThrownBy(() -> create(client, root + "/limited/a", CreateMode.PERSISTENT))
            .isInstanceOf(KeeperException.QuotaExceededException.class);
      }
      client.close();
    }
    assertThat(ZooKeeperDirectory.read(exported, Optional.empty()).warnings()).isEmpty();
  }

  @Test
  void a_server_does_not_start_on_a_directory_of_zookeeper() throws Exception {
    zooKeeper().close();

    assertThatThrownBy(() -> TestServer.alone(folder.resolve("data"), TestServer.TIGHT))
        .hasMessageContaining("quorate restore --from-zookeeper");
  }
}
