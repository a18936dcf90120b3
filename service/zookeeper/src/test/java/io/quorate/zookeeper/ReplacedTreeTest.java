package io.quorate.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.tree.Tree;
import io.quorate.server.TestServer;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Quota;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.server.service.backup.KeyspaceUpload;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Restores of all znodes in a running server.
@SlowTest
@Timeout(120)
class ReplacedTreeTest {
  private static final String TREE = "zookeeper";

  private final int port = FreePorts.find(1).getFirst();

  @TempDir private Path folder;

  private TestServer server;
  private EtcdClient admin;

  @BeforeEach
  void createNodeAndKey() throws IOException {
    start("data");
    assertThat(create("/app", "")).isZero();
    server.put("k", 1);
  }

  private void start(String directory) {
    server =
        TestServer.alone(
            folder.resolve(directory), TestServer.TIGHT, "--zookeeper-listen=127.0.0.1:" + port);
    admin = EtcdClient.of(new Endpoint("127.0.0.1", server.port()), Duration.ofSeconds(30));
  }

  @AfterEach
  void stop() {
    admin.close();
    server.close();
  }

  @Test
  void sessions_end_and_zxids_rise_with_each_restore() throws IOException {
    for (int round = 0; round < 2; round++) {
      try (RawTreeClient client = new RawTreeClient(port)) {
        RawTreeClient.Session session = client.connect(0, new byte[16], 60_000);
        save();
        RawTreeClient.Reply lost = client.create("/lost", "");
        assertThat(lost.error()).isZero();

        assertThat(restore(TREE, TREE).revision()).isGreaterThan(lost.zxid());
        assertThat(create("/app/" + round, "")).isZero();
        assertThat(RawTreeClient.continues(port, session, lost.zxid())).isFalse();
      }
    }
  }

  @Test
  void quotas_stay() throws IOException {
    StatsTrack limit = new StatsTrack();
    limit.setCountHardLimit(2);
    create(Quotas.quotaPath("/app"), "");
    create(Quotas.limitPath("/app"), limit.toString());
    create(Quotas.statPath("/app"), limit.toString());
    assertThat(create("/app/first", "")).isZero();
    save();
    restore(TREE, TREE);

    assertThat(create("/app/second", "")).isEqualTo(KeeperException.Code.QUOTAEXCEEDED.intValue());
    assertThat(entry(TREE).quota()).isEqualTo(Quota.DEFAULT);
  }

  @Test
  void a_copy_is_read_only_and_returns_with_its_cluster() throws IOException {
    save();
    restore("look", TREE);
    assertThat(admin.inKeyspace("look").put(Bytes.utf8("k"), Bytes.EMPTY))
        .isNotInstanceOf(Outcome.Done.class);
    assertThat(create("/later", "")).isZero();
    save();
    stop();
    try (EtcdBackup backup = EtcdBackup.open(folder.resolve("saved.db"))) {
      ServerOptions options = ServerOptions.parse(List.of("--data-dir=" + folder.resolve("new")));
      var _ = new Restore(backup, options, 1000, _ -> {}).run();
    }

    start("new");
    assertThat(create("/later/child", "")).isZero();
    assertThat(entry("look").kind()).isEqualTo(KeyspaceEntry.Kind.ZNODES);
    restore(TREE, "look");
    assertThat(create("/later", "")).isZero();
  }

  @Test
  void the_wrong_kind_of_data_is_refused_before_anything_changes() throws IOException {
    save();
    List<KeyspaceEntry> before = List.of(entry("default"), entry(TREE));
    assertThatThrownBy(() -> restore("default", TREE)).hasMessageContaining("has znodes");
    assertThatThrownBy(() -> restore(TREE, "default")).hasMessageContaining("has ordinary keys");
    assertThat(before).containsExactly(entry("default"), entry(TREE));
  }

  @Test
  void no_bound_user_gets_the_znodes() throws IOException {
    admin.call(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName("blue").setPassword("blue").build());
    admin.createKeyspace("blue");
    admin.keyspaceAdmin().bindUser("blue", "blue");
    save();
    assertThatThrownBy(() -> restore("blue", TREE)).hasMessageContaining("users bound to keyspace");
    restore("look", TREE);
    assertThatThrownBy(() -> admin.keyspaceAdmin().bindUser("blue", "look"))
        .hasMessageContaining("copy of the znodes");
  }

  @Test
  void only_the_last_part_has_the_marker_and_it_may_be_repeated() {
    long group =
        admin
            .keyspaceAdmin()
            .beginRestore(BeginRestoreRequest.newBuilder().setName("look").setZnodes(true).build())
            .getGroup();
    KeyValue marker =
        Tree.markerAfterRestore(new KeyValue(Tree.MARKER, Bytes.EMPTY, 2, 2, 1, 0), 5, 9);
    var part =
        ContinueRestoreRequest.newBuilder()
            .setName("look")
            .setGroup(group)
            .setAfterRevision(1)
            .setRevision(9);
    part.addKeysBuilder()
        .setKey(ByteString.copyFrom(marker.key().toArray()))
        .setCreateRevision(marker.createRevision())
        .setModRevision(marker.modRevision())
        .setVersion(marker.version());
    assertThatThrownBy(() -> admin.keyspaceAdmin().continueRestore(part.build()))
        .hasMessageContaining("only the last part");

    // As if a member had failed between the keys and the end of the restore.
    var _ =
        server
            .keyspaces()
            .find("look")
            .orElseThrow()
            .keys()
            .submit(new Command.RestoreKeys(1, 9, List.of(marker)))
            .join()
            .orElseThrow();
    admin.keyspaceAdmin().continueRestore(part.setLast(true).build());
    assertThat(entry("look").isRestoring()).isFalse();
    admin.keyspaceAdmin().continueRestore(part.build());
  }

  private KeyspaceEntry entry(String name) {
    return server.keyspaces().find(name).orElseThrow().entry();
  }

  /// Returns the error code.
  private int create(String path, String data) throws IOException {
    try (RawTreeClient client = RawTreeClient.connected(port)) {
      return client.create(path, data).error();
    }
  }

  private void save() throws IOException {
    try (OutputStream out = Files.newOutputStream(folder.resolve("saved.db"))) {
      admin.backupCluster(out);
    }
  }

  private KeyspaceUpload.Result restore(String name, String source) throws IOException {
    KeyspaceUpload.Result result =
        new KeyspaceUpload(admin.keyspaceAdmin(), name)
            .run(folder.resolve("saved.db"), source, true, 0);
    server.await("the port to follow the restore", this::opensSessions);
    return result;
  }

  private boolean opensSessions() {
    try (RawTreeClient _ = RawTreeClient.connected(port)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
