package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.backup.EtcdBackup;
import io.quorate.backup.Origin;
import io.quorate.client.EtcdClient;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.cluster.user.KeyspaceBinding;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.service.backup.ClusterSelection;
import io.quorate.server.service.backup.KeyspaceUpload;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Disaster recovery of keyspaces that are on only some members.
@SlowTest
@Timeout(180)
class LostKeyspaceTest {
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")).build();

  @TempDir private Path folder;

  private static void put(KVGrpc.KVBlockingStub keys, String key, int length, long lease) {
    var _ =
        keys.put(
            PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes("v".repeat(length)))
                .setLease(lease)
                .build());
  }

  private Path save(PlacedCluster cluster, int member, String keyspace) throws IOException {
    Path file = folder.resolve(keyspace + ".db");
    try (EtcdClient client = EtcdClient.of(cluster.endpoint(member), TIMEOUT);
        OutputStream out = Files.newOutputStream(file)) {
      client.inKeyspace(keyspace).backup(out);
    }
    return file;
  }

  @Test
  void a_keyspace_without_a_majority_continues_from_its_surviving_replica() throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(3, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      cluster.create("orders", 1, 2);
      var _ =
          AuthGrpc.newBlockingStub(cluster.server(0).channel())
              .userAdd(AuthUserAddRequest.newBuilder().setName("ann").setPassword("p").build());
      client.keyspaceAdmin().bindUser("ann", "orders");
      var leases = LeaseGrpc.newBlockingStub(cluster.channel(0, "orders"));
      var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(5).setTTL(600).build());
      for (int i = 0; i < 12; i++) {
        put(cluster.kv(0, "orders"), "k" + i % 9, 200_000, i == 10 ? 5 : 0);
      }
      var _ =
          cluster
              .kv(0, "orders")
              .deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("k4")).build());
      RangeResponse before = cluster.kv(1, "orders").range(ALL);
      try (EtcdBackup forwarded = EtcdBackup.open(save(cluster, 0, "orders"))) {
        assertThat(forwarded.isOf("orders")).isTrue();
      }
      cluster.kill(2);
      Keyspace survivor = cluster.server(1).keyspaces().find("orders").orElseThrow();
      cluster.server(1).await("no leader", () -> survivor.withoutLeaderFor().toSeconds() >= 3);

      Path file = save(cluster, 1, "orders");
      assertThatThrownBy(() ->
              new KeyspaceUpload(client.keyspaceAdmin(), "orders").run(file, "orders", false, 1000))
          .hasMessageContaining("--replace");
      Origin origin =
          Origin.of("orders", before.getHeader().getClusterId())
              .withTimeline(client.versions().timeline())
              .withEpoch(before.getHeader().getRaftTerm());
      assertThat(
              new KeyspaceUpload(client.keyspaceAdmin(), "orders").run(file, "orders", true, 1000))
          .isEqualTo(new KeyspaceUpload.Result(8, 1, 14, 1_000_000_000, true, Optional.of(origin)));

      assertThat(cluster.kv(0, "orders").range(ALL).getKvsList().equals(before.getKvsList()))
          .isTrue();
      assertThatThrownBy(() ->
              cluster
                  .kv(0, "orders")
                  .range(ALL.toBuilder().setRevision(cluster.server(0).revisionAfter(13)).build()))
          .hasMessageContaining("compacted");
      var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(5).build());
      RangeResponse after = cluster.kv(1, "orders").range(ALL);
      assertThat(after.getCount()).isEqualTo(7);
      assertThat(after.getHeader().getRevision()).isEqualTo(1_000_000_001);
      assertThat(client.keyspaceAdmin().list().getLast().replicas()).isEqualTo(2);
      long group = cluster.server(1).keyspaces().find("orders").orElseThrow().entry().group();
      var users =
          cluster
              .server(0)
              .server()
              .core()
              .cluster()
              .query(Consistency.LINEARIZABLE, state -> state.auth().users())
              .join()
              .orElseThrow();
      assertThat(users.get("ann").binding()).contains(new KeyspaceBinding("orders", group));
    }
  }

  @Test
  void a_keyspace_without_a_majority_is_left_out_of_a_backup_and_dropped_by_force()
      throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(3, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      int lost = cluster.server(2).server().core().cluster().status().engine().leads() ? 1 : 2;
      cluster.create("orders", 0, lost);
      cluster.kill(lost);

      var drop =
          KeyspacesGrpc.newFutureStub(cluster.server(0).channel())
              .drop(DropKeyspaceRequest.newBuilder().setName("orders").build());
      assertThatThrownBy(() -> client.backupCluster(OutputStream.nullOutputStream()))
          .hasMessageContainingAll("cannot save keyspace 'orders'", "--exclude orders");
      client
          .inKeyspace(new ClusterSelection(List.of("orders")).text())
          .backup(OutputStream.nullOutputStream());
      assertThatThrownBy(drop::get).hasMessageContaining("--force");

      client.keyspaceAdmin().forceDrop("orders");

      assertThat(client.keyspaceAdmin().list()).hasSize(1);
      assertThat(cluster.server(0).keyspaces().find("orders")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void a_draining_survivor_continues_whether_or_not_it_voted_for_the_cluster(int voter)
      throws IOException {
    List<Integer> ports = FreePorts.find(2);
    try (PlacedCluster cluster = new PlacedCluster(ports, folder)) {
      cluster.create("here", 0, 1);
      cluster.create("there", 1);
      cluster.submit(new PlacementCommand.SetDraining(cluster.ids(0).first(), true));
      cluster.submit(new PlacementCommand.SetVoters(cluster.ids(voter)));
      List<NodeId> voters = List.copyOf(cluster.ids(voter));
      ServerCore core = cluster.server(0).server().core();
      for (var group :
          List.of(core.cluster(), core.keyspaces().findDefault().orElseThrow().keys().group())) {
        cluster
            .server(0)
            .await(
                "the chosen voters",
                () ->
                    !group.status().engine().configuration().isJoint()
                        && group.status().engine().configuration().voters().equals(voters));
      }
      put(cluster.kv(0, "here"), "k", 1, 0); // syncs the survivor's log
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("m0/wal"))) {
      assertThat(recovery.isVoter()).isTrue();
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(0);
    }

    try (PlacedCluster alone = new PlacedCluster(ports.subList(0, 1), folder)) {
      PlacementSettings settings =
          alone
              .server(0)
              .server()
              .core()
              .cluster()
              .query(Consistency.LINEARIZABLE, ClusterState::placementSettings)
              .join()
              .orElseThrow();
      assertThat(settings.draining()).isEmpty();
      assertThat(settings.voters()).isEmpty();
      put(alone.kv(0, "default"), "k", 1, 0);
      assertThat(alone.kv(0, "here").range(ALL).getCount()).isOne();
      assertThatThrownBy(() -> alone.kv(0, "there").range(ALL))
          .hasMessageContaining("quorate keyspace restore");
    }
  }

  @Test
  void a_survivor_names_the_keyspaces_that_it_lacks_and_does_not_serve_them_empty()
      throws IOException {
    List<Integer> ports = FreePorts.find(2);
    Path file;
    try (PlacedCluster cluster = new PlacedCluster(ports, folder)) {
      cluster.create("here", 0, 1);
      cluster.create("there", 1);
      cluster.create("unwanted", 1);
      put(cluster.kv(0, "here"), "k", 1, 0);
      put(cluster.kv(0, "there"), "k", 1, 0);
      file = save(cluster, 1, "there");
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("m0/wal"))) {
      assertThat(recovery.plan(List.of()))
          .anyMatch(
              line -> line.matches(" *keyspace there: NOT on this server, but on \\w+ \\(b\\).*"));
      assertThat(recovery.missing()).isEmpty();
      assertThat(recovery.isVoter()).isTrue();
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(0);
    }

    try (PlacedCluster alone = new PlacedCluster(ports.subList(0, 1), folder);
        EtcdClient client = EtcdClient.of(alone.endpoint(0), TIMEOUT)) {
      assertThat(alone.kv(0, "here").range(ALL).getCount()).isOne();
      assertThatThrownBy(() -> alone.kv(0, "there").range(ALL))
          .hasMessageContainingAll("UNAVAILABLE", "quorate keyspace restore");
      CommitRequest.Builder commit = CommitRequest.newBuilder();
      commit
          .addPartsBuilder()
          .setKeyspace("there")
          .addWritesBuilder()
          .getRequestPutBuilder()
          .setKey(bytes("k"));
      assertThatThrownBy(() ->
              TransactionsGrpc.newBlockingStub(alone.server(0).channel()).commit(commit.build()))
          .hasMessageContaining("is being restored");
      assertThatThrownBy(() ->
              MaintenanceGrpc.newBlockingStub(alone.channel(0, "*"))
                  .snapshot(SnapshotRequest.getDefaultInstance())
                  .next())
          .hasMessageContaining("'there' is closed");

      var _ = new KeyspaceUpload(client.keyspaceAdmin(), "there").run(file, "there", false, 0);
      assertThat(alone.kv(0, "there").range(ALL).getCount()).isOne();
      client.dropKeyspace("unwanted");
      client.backupCluster(OutputStream.nullOutputStream());
    }
  }

  @Test
  void a_rebuild_names_a_keyspace_whose_only_replica_is_lost_and_ends_when_it_is_restored()
      throws Exception {
    CompletableFuture<String> report = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("(keyspace sole)")) {
              report.complete(event.getFormattedMessage());
            }
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger("io.quorate.runtime.rebuild.DiskRebuild");
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
    try (PlacedCluster cluster = new PlacedCluster(3, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      cluster.create("sole", 2);
      put(cluster.kv(2, "sole"), "k", 100, 0);
      put(cluster.kv(2, "sole"), "l", 1, 0);
      Path file = save(cluster, 2, "sole");
      cluster.kill(2);
      damage(folder.resolve("m2/wal"), "v".repeat(100));

      var restart =
          CompletableFuture.runAsync(() -> cluster.restart(2), Thread.ofPlatform().daemon()::start);

      assertThat(report.get()).contains("quorate keyspace restore", "--force");
      assertThat(restart).isNotDone();
      var _ = new KeyspaceUpload(client.keyspaceAdmin(), "sole").run(file, "sole", true, 0);
      restart.get();
      assertThat(cluster.kv(2, "sole").range(ALL).getCount()).isEqualTo(2);
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }
  }

  /// Flips a bit of a text in the files that contain it.
  private static void damage(Path directory, String text) throws IOException {
    try (var files = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      for (Path file : files) {
        byte[] content = Files.readAllBytes(file);
        int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(text);
        if (at >= 0) {
          content[at] ^= 1;
          Files.write(file, content);
        }
      }
    }
  }
}
