package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Watch;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.kv.Command;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.recovery.ClientWrites;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.server.service.backup.KeyspaceUpload;
import io.quorate.store.KvGroup;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.testsupport.Young;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No revision is used twice under one name, and each recovery begins a timeline.
@SlowTest
@Timeout(180)
@Young("it follows each jump of revisions from 1 on")
class RevisionsAfterLossTest {
  private static final long BILLION = 1_000_000_000;

  @TempDir private Path folder;

  private static long put(PlacedCluster cluster, int member, String keyspace) {
    return cluster
        .kv(member, keyspace)
        .put(PutRequest.newBuilder().setKey(bytes("k")).build())
        .getHeader()
        .getRevision();
  }

  private static EtcdClient client(PlacedCluster cluster) {
    return EtcdClient.of(cluster.endpoint(0), TIMEOUT);
  }

  private static ClusterState state(PlacedCluster cluster, int member) {
    return cluster.server(member).server().core().clusterState();
  }

  private static long timeline(PlacedCluster cluster, int member) {
    cluster.server(member).await("a timeline", () -> state(cluster, member).timeline() != 0);
    return state(cluster, member).timeline();
  }

  /// @param keyspace `*` for all
  private Path save(EtcdClient client, String keyspace, String name) throws IOException {
    Path file = folder.resolve(name);
    try (OutputStream out = Files.newOutputStream(file)) {
      client.inKeyspace(keyspace).backup(out);
    }
    return file;
  }

  private static long restore(EtcdClient client, Path file, long added) throws IOException {
    return new KeyspaceUpload(client.keyspaceAdmin(), "a").run(file, "a", true, added).revision();
  }

  /// Stands for a long time of writes.
  private static void advance(PlacedCluster cluster, int member, String keyspace, long revision) {
    var keys = cluster.server(member).keyspaces().find(keyspace).orElseThrow().keys();
    var _ = keys.submit(new Command.SkipRevisions(revision)).join().orElseThrow();
    cluster
        .server(0)
        .await("the report", () -> state(cluster, 0).usedRevisions().knownOf(keyspace) >= revision);
  }

  @Test
  void restores_and_creations_continue_above_all_revisions_of_the_name() throws Exception {
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = client(cluster)) {
      var _ = client.createKeyspace("a");
      assertThat(put(cluster, 0, "a")).isEqualTo(2);
      Path file = save(client, "a", "a.db");

      assertThat(restore(client, file, BILLION)).isEqualTo(BILLION + 2);
      long seen = put(cluster, 0, "a");
      assertThat(restore(client, file, 0)).isGreaterThan(seen);
      try (Watch resumed =
          client
              .inKeyspace("a")
              .watch(KeyRange.prefix(Bytes.EMPTY), WatchOptions.DEFAULT.fromRevision(seen + 1))) {
        assertThat(resumed.next()).isInstanceOf(WatchResult.Compacted.class);
      }

      seen = put(cluster, 0, "a");
      client.dropKeyspace("a");
      var _ = client.createKeyspace("a");
      assertThat(put(cluster, 0, "a")).isGreaterThan(seen);

      KeyspaceUpload exact = new KeyspaceUpload(client.keyspaceAdmin(), "a");
      exact.reuseRevisions();
      assertThat(exact.run(file, "a", true, 0).revision()).isEqualTo(2);
      assertThat(put(cluster, 0, "a")).isEqualTo(3);
    }
  }

  @Test
  void a_restore_continues_above_a_keyspace_of_which_no_replica_is_left() throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(3, folder);
        EtcdClient client = client(cluster)) {
      assertThat(timeline(cluster, 0)).isEqualTo(timeline(cluster, 1));
      int lost = cluster.server(2).server().core().cluster().status().engine().leads() ? 1 : 2;
      cluster.create("a", lost);
      Path file = save(client, "a", "a.db");
      advance(cluster, lost, "a", 7 * BILLION);
      long seen = put(cluster, 0, "a");
      cluster.kill(lost);

      assertThat(restore(client, file, BILLION)).isGreaterThan(seen);
    }
  }

  @Test
  void a_quorum_recovery_skips_revisions_also_of_keyspaces_that_the_survivor_lacks()
      throws IOException {
    List<Integer> ports = FreePorts.find(2);
    long former;
    Path file;
    try (PlacedCluster cluster = new PlacedCluster(ports, folder);
        EtcdClient client = client(cluster)) {
      former = timeline(cluster, 0);
      cluster.create("a", 1);
      file = save(client, "a", "a.db");
      advance(cluster, 1, "a", 7 * BILLION);
      assertThat(put(cluster, 0, "default")).isEqualTo(2);
    }
    assertThat(recover(500)).contains("Revisions grow by 500");

    try (PlacedCluster alone = new PlacedCluster(ports.subList(0, 1), folder);
        EtcdClient client = client(alone)) {
      assertThat(timeline(alone, 0)).isNotEqualTo(former);
      assertThat(put(alone, 0, "default")).isEqualTo(503);
      var old = RangeRequest.newBuilder().setKey(bytes("k")).setRevision(2).build();
      assertThatThrownBy(() -> alone.kv(0, "default").range(old)).hasMessageContaining("compacted");
      assertThat(restore(client, file, 0)).isGreaterThan(7 * BILLION + 500);
      var _ = client.createKeyspace("unknown");
      assertThat(put(alone, 0, "unknown")).isEqualTo(501);
    }
  }

  @Test
  void neither_a_timeline_nor_a_jump_makes_a_copy_better() {
    ClientWrites filter = new ClientWrites();

    assertThat(
            filter.isWrite(
                Keyspaces.CLUSTER_GROUP, new TimelineCommand.Begin(0, 7, 0, false).encode()))
        .isFalse();
    assertThat(
            filter.isWrite(
                Catalogue.FIRST_KEYSPACE.group(), KvGroup.encode(new Command.SkipRevisions(9))))
        .isFalse();
  }

  private String recover(long added) throws IOException {
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("m0/wal"))) {
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(added);
      return recovery.planOfRevisions(added);
    }
  }

  @Test
  void at_cluster_version_0_5_a_recovery_skips_revisions_and_a_restore_admits_its_doubt()
      throws IOException {
    String pin = "--cluster-version=0.5";
    List<Integer> ports = FreePorts.find(1);
    try (TestServer server = TestServer.member(0, ports, folder.resolve("m0"), pin)) {
      server.server().ready().join();
      server.await("the version", server.keyspaces().changes().placementSupport()::isGiven);
      server.put("k", 1);
    }
    assertThat(recover(500)).contains("Revisions grow by 500", "those of znodes");

    try (TestServer server = TestServer.member(0, ports, folder.resolve("m0"), pin);
        EtcdClient client = EtcdClient.of(new Endpoint("127.0.0.1", server.port()), TIMEOUT)) {
      server.server().ready().join();
      KeyspaceUpload upload = new KeyspaceUpload(client.keyspaceAdmin(), "a");
      assertThat(upload.run(save(client, "default", "a.db"), "default", false, 0).revision())
          .isEqualTo(502);
      assertThat(upload.mayRepeatRevisions()).isTrue();
      assertThat(server.server().core().clusterState().tracksRevisions()).isFalse();
    }
  }

  @Test
  void after_a_resumption_no_write_precedes_the_jump() throws Exception {
    try (PlacedCluster cluster = new PlacedCluster(2, folder);
        EtcdClient client = client(cluster);
        Watch watch = client.watch(KeyRange.prefix(Bytes.EMPTY))) {
      long former = timeline(cluster, 1);
      cluster.create("a", 0);
      HostedKeyspaces resumed = cluster.server(1).keyspaces();

      onNodeThread(resumed, () -> resumed.setFloorsUnknown(true));
      assertThatThrownBy(() -> put(cluster, 1, "default")).hasMessageContaining("UNAVAILABLE");
      CompletableFuture<Object> begun = new CompletableFuture<>();
      onNodeThread(resumed, () -> resumed.timeline().beginAfterLoss(BILLION, begun::complete));
      begun.join();
      onNodeThread(resumed, () -> resumed.setFloorsUnknown(false));

      assertThat(put(cluster, 1, "default")).isEqualTo(2 * BILLION + 1);
      assertThat(watch.next()).isEqualTo(new WatchResult.Compacted(2 * BILLION));
      var elsewhere = cluster.server(0).keyspaces().find("a").orElseThrow().changes();
      cluster.server(0).await("a jump without a request", () -> elsewhere.revision() > BILLION);
      assertThat(timeline(cluster, 0)).isEqualTo(timeline(cluster, 1)).isNotEqualTo(former);
    }
  }

  private static void onNodeThread(HostedKeyspaces keyspaces, Runnable action) {
    CompletableFuture.runAsync(action, keyspaces.scheduler()::execute).join();
  }

  @Test
  void each_restored_cluster_has_its_own_timeline_and_knows_the_names_of_its_backup()
      throws IOException {
    Path early;
    Path all;
    long former;
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = client(cluster)) {
      former = timeline(cluster, 0);
      var _ = client.createKeyspace("a");
      var _ = client.createKeyspace("dropped");
      early = save(client, "a", "a.db");
      advance(cluster, 0, "a", 7 * BILLION);
      advance(cluster, 0, "dropped", 5 * BILLION);
      client.dropKeyspace("dropped");
      all = save(client, "*", "all.db");
    }

    for (String attempt : List.of("first", "second")) {
      List<Integer> ports = FreePorts.find(1);
      String url = "http://127.0.0.1:" + ports.getFirst();
      ServerOptions options =
          ServerOptions.parse(
              List.of(
                  "--name=a",
                  "--data-dir=" + folder.resolve(attempt).resolve("m0"),
                  "--initial-advertise-peer-urls=" + url,
                  "--initial-cluster=a=" + url));
      try (EtcdBackup backup = EtcdBackup.open(all);
          EtcdBackup older = EtcdBackup.open(early)) {
        assertThat(backup.origin().orElseThrow().timeline())
            .isEqualTo(older.origin().orElseThrow().timeline())
            .isPresent();
        var _ =
            new Restore(
                    Optional.of(backup), Optional.empty(), Map.of("a", older), options, 10, _ -> {})
                .run();
      }
      try (PlacedCluster cluster = new PlacedCluster(ports, folder.resolve(attempt));
          EtcdClient client = client(cluster)) {
        assertThat(timeline(cluster, 0)).isNotEqualTo(former);
        former = timeline(cluster, 0);
        assertThat(put(cluster, 0, "default")).isEqualTo(12);
        assertThat(put(cluster, 0, "a")).isGreaterThan(7 * BILLION + 10);
        var _ = client.createKeyspace("dropped");
        assertThat(put(cluster, 0, "dropped")).isGreaterThan(5 * BILLION + 10);
      }
    }
  }
}
