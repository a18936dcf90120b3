package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.cli.process.Quorate;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server with the heap of `QUORATE_MEMORY=256m` gets the longest keys that requests can have.
@SystemTest
@Timeout(600)
class LongKeysProcessTest {
  private static final int KEY_BYTES = 1_500_000;
  private static final long LEASE = 7;
  private static final Bytes VALUE = Bytes.utf8("v");

  @TempDir private Path folder;
  private final int zooKeeperPort = LocalCluster.freePorts(1).getFirst();
  private LocalCluster cluster;
  private ServerProcess server;

  /// The election timeout raises the timeout of requests to 55 s.
  private void create(String... moreFlags) {
    List<String> command =
        Quorate.java(
            Main.class.getName(),
            "-Xmx96m",
            "-XX:-UseSerialGC",
            "-XX:+UseG1GC",
            "-XX:G1HeapRegionSize=1m");
    command.add(ServerCommand.NAME);
    List<String> flags = new ArrayList<>(List.of(moreFlags));
    flags.addAll(List.of("--log-format=console", "--election-timeout=25000"));
    cluster = new LocalCluster(folder, 1, command, flags);
    server = cluster.nodes().getFirst();
  }

  @AfterEach
  void the_server_still_runs() {
    try (LocalCluster _ = cluster) {
      assertThat(server.isAlive()).as(server.lastLogLines()).isTrue();
    }
  }

  private EtcdClient client() {
    return EtcdClient.of(server.endpoint(), Duration.ofSeconds(120));
  }

  /// The keys of a group differ only at their end, so the bounds between them are as long.
  private static Bytes key(int number, int keysPerGroup) {
    byte[] key = new byte[KEY_BYTES];
    Arrays.fill(key, (byte) 'k');
    key[1] = (byte) (number / keysPerGroup);
    key[KEY_BYTES - 1] = (byte) number;
    return Bytes.wrap(key);
  }

  private static void grant(EtcdClient client, long seconds) {
    var _ =
        client.call(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(seconds).build());
  }

  private static void revoke(EtcdClient client) {
    var _ =
        client.call(
            LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(LEASE).build());
  }

  private static long count(EtcdClient client) {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setCountOnly(true)
            .build();
    return client.call(KVGrpc.getRangeMethod(), all).getCount();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6, 100})
  void long_keys_are_put_replayed_deleted_and_compacted(int keysPerGroup) {
    create();
    cluster.start();
    try (EtcdClient client = client()) {
      grant(client, 9000);
      for (int i = 0; i < 40; i++) {
        assertThat(client.put(key(i * 7 % 40, keysPerGroup), VALUE, i % 4 == 0 ? 0 : LEASE))
            .isInstanceOf(Outcome.Done.class);
      }
    }
    server.kill();
    cluster.start();
    try (EtcdClient client = client()) {
      assertThat(client.get(key(17, keysPerGroup), ReadLevel.LINEARIZABLE).keyValues()).hasSize(1);
      revoke(client);
      assertThat(count(client)).isEqualTo(10);
      assertThat(client.deletePrefix(Bytes.utf8("k"))).isInstanceOf(Outcome.Done.class);
      assertThat(client.put(VALUE, VALUE)).isInstanceOf(Outcome.Done.class);
      long revision = client.get(VALUE, ReadLevel.LINEARIZABLE).revision();
      assertThat(client.compactPhysically(revision)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void many_keyspaces_delete_long_keys_at_the_same_time() throws Exception {
    create();
    cluster.start();
    try (EtcdClient client = client()) {
      List<EtcdClient> keyspaces = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        client.createKeyspace("tenant" + i);
        keyspaces.add(client.inKeyspace("tenant" + i));
        for (int key = 0; key < 2; key++) {
          assertThat(keyspaces.getLast().put(key(key, 2), VALUE)).isInstanceOf(Outcome.Done.class);
        }
      }

      var deletions =
          keyspaces.stream()
              .map(each -> each.deleteAsync(KeyRange.prefix(Bytes.utf8("k"))))
              .toList();

      deletions.forEach(each -> assertThat(each.join()).isInstanceOf(Outcome.Done.class));
    }
  }

  /// Release 0.5 has put 22 such keys with a lease, and ran out of memory with the next one, and
  /// again at each start. The zip file is compressed once more, because it repeats itself.
  @Test
  void a_directory_that_release_0_5_cannot_open_is_opened() throws IOException {
    create("--cluster-version=0.5");
    try (InputStream zip =
        new GZIPInputStream(getClass().getResourceAsStream("long-keys-left-by-0.5.zip.gz"))) {
      StoredDataFile.unpack(zip, Files.createDirectories(server.dataFolder()));
    }
    cluster.start();
    try (EtcdClient client = client()) {
      assertThat(client.versions().cluster()).isEqualTo(Optional.of("0.5"));
      assertThat(count(client)).isEqualTo(23);
      Bytes last = Bytes.utf8("k".repeat(KEY_BYTES) + "000022");
      assertThat(client.get(last, ReadLevel.LINEARIZABLE).keyValues()).hasSize(1);
      revoke(client);
      assertThat(count(client)).isZero();
    }
  }

  /// Both requests are short, and delete more than the heap holds. An ACL is a part of a key.
  @CampaignTest
  @Test
  @SuppressWarnings("try") // an interrupt while a client closes fails the test
  void znodes_with_long_paths_and_acls_are_deleted_together() throws Exception {
    create("--zookeeper-listen=127.0.0.1:" + zooKeeperPort, StoredNodes.LONG_SESSIONS);
    cluster.start();
    String name = "n".repeat(1_000_000);
    List<ACL> longAcl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    longAcl.add(new ACL(ZooDefs.Perms.READ, new Id("digest", name + ":hash")));
    try (ZooKeeper watcher = zooKeeper()) {
      List<Op> deletions = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        watcher.create("/acl" + i, null, longAcl, CreateMode.PERSISTENT);
        deletions.add(Op.delete("/acl" + i, -1));
      }
      CountDownLatch events = new CountDownLatch(2);
      watcher.exists("/acl99", _ -> events.countDown());
      assertThat(watcher.multi(deletions)).hasSize(100);

      try (ZooKeeper owner = zooKeeper()) {
        for (int i = 0; i < 100; i++) {
          owner.create("/" + i + name, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        watcher.exists("/99" + name, _ -> events.countDown());
      }

      assertThat(events.await(5, TimeUnit.MINUTES)).isTrue();
      assertThat(watcher.getChildren("/", false)).containsExactly("zookeeper");
    }
  }

  private ZooKeeper zooKeeper() throws IOException {
    return new ZooKeeper("127.0.0.1:" + zooKeeperPort, 600_000, _ -> {});
  }
}
