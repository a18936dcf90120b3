package io.quorate.server;

import static io.quorate.bytes.Bytes.utf8;
import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Decision;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ResolveRequest;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.backup.EtcdBackup;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import io.quorate.kv.Command;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.recovery.StoppedNode;
import io.quorate.runtime.session.Sessions;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import io.quorate.transaction.Protocol;
import io.quorate.transaction.TransactionMetadata;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Transactions and backups through member 0, which has no replica of their keyspaces.
@SlowTest
@Timeout(180)
class PlacedTransactionsTest {
  private static final Bytes KEY = utf8("k");
  private static PlacedCluster cluster;
  private static EtcdClient client;
  private static Transactions transactions;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new PlacedCluster(3, folder);
    client = EtcdClient.of(cluster.endpoint(0), TIMEOUT);
    transactions = Transactions.of(List.of(cluster.endpoint(0)), TIMEOUT);
  }

  @AfterAll
  static void stop() {
    transactions.close();
    client.close();
    cluster.close();
  }

  private static Part.Builder put(String keyspace, PutRequest.Builder put) {
    return Part.newBuilder()
        .setKeyspace(keyspace)
        .addWrites(RequestOp.newBuilder().setRequestPut(put.setKey(bytes("k"))));
  }

  private static Part.Builder put(String keyspace, String value) {
    return put(keyspace, PutRequest.newBuilder().setValue(bytes(value)));
  }

  private static Part.Builder seenMissing(String keyspace, long revision) {
    Part.Builder part = Part.newBuilder().setKeyspace(keyspace);
    part.addSeenBuilder().setKey(bytes("k")).setRevision(revision);
    return part;
  }

  private static TransactionsGrpc.TransactionsBlockingStub service() {
    return TransactionsGrpc.newBlockingStub(cluster.server(0).channel()).withDeadlineAfter(TIMEOUT);
  }

  private static void commit(Part.Builder first, Part.Builder second) {
    var _ =
        service()
            .commit(
                CommitRequest.newBuilder()
                    .addParts(first)
                    .addParts(second)
                    .setWhenApplied(true)
                    .build());
  }

  private static String value(PlacedCluster servers, String keyspace) {
    return servers
        .kv(0, keyspace)
        .range(RangeRequest.newBuilder().setKey(bytes("k")).build())
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }

  @Test
  void a_replica_checks_the_rights_to_the_keys_of_a_lease(@TempDir Path folder) {
    try (PlacedCluster own = new PlacedCluster(2, folder)) {
      own.create("far", 1);
      for (long lease : List.of(5L, 6L)) {
        var _ =
            LeaseGrpc.newBlockingStub(own.channel(0, "far"))
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
      }
      var _ =
          own.kv(0, "far")
              .put(PutRequest.newBuilder().setKey(bytes("foreign")).setLease(6).build());
      String token = logInAsWriterOfKey(AuthGrpc.newBlockingStub(own.channel(0, "far")));
      var service = TransactionsGrpc.newBlockingStub(own.channel(0, "default", "token", token));

      var _ = service.commit(leasedPut(5));
      assertThatThrownBy(() -> service.commit(leasedPut(6)))
          .hasMessageContaining("permission denied");

      var stored =
          own.kv(1, "far", "token", token)
              .range(RangeRequest.newBuilder().setKey(bytes("k")).build());
      assertThat(stored.getKvs(0).getLease()).isEqualTo(5);
    }
  }

  private static CommitRequest leasedPut(long lease) {
    return CommitRequest.newBuilder()
        .addParts(put("far", PutRequest.newBuilder().setLease(lease)))
        .build();
  }

  private static String logInAsWriterOfKey(AuthGrpc.AuthBlockingStub auth) {
    for (String name : List.of("root", "ann")) {
      var _ = auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("p").build());
      var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    var permission =
        Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(bytes("k"));
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder().setName("ann").setPerm(permission).build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    return auth.authenticate(
            AuthenticateRequest.newBuilder().setName("ann").setPassword("p").build())
        .getToken();
  }

  @Test
  void replicas_validate_reads_keep_values_and_check_quotas() {
    cluster.create("a", 1);
    cluster.create("b", 1, 2);
    commit(seenMissing("a", 1), seenMissing("b", 1));
    assertThatThrownBy(() -> commit(seenMissing("a", 9), put("b", "x")))
        .hasMessageContaining("keyspace a was restored");
    commit(put("a", "1"), put("b", "2"));
    assertThatThrownBy(() -> commit(seenMissing("a", 1), seenMissing("b", 1)))
        .hasMessageContaining("have changed");
    commit(put("a", PutRequest.newBuilder().setIgnoreValue(true)), put("b", "3"));

    var _ =
        KeyspacesGrpc.newBlockingStub(cluster.server(1).channel())
            .update(UpdateKeyspaceRequest.newBuilder().setName("a").setQuotaBytes(1000).build());
    assertThatThrownBy(() -> commit(put("a", "x".repeat(2000)), put("b", "4")))
        .hasMessageContaining("space exceeded, in keyspace a");
    assertThat(value(cluster, "b")).isEqualTo("3");
    var again =
        service().readAgain(ReadAgainRequest.newBuilder().addParts(seenMissing("a", 1)).build());
    assertThat(again.getFound(0).getRanges(0).getKvs(0).getValue()).isEqualTo(bytes("1"));
  }

  @Test
  void an_operator_finds_and_decides_a_transaction_that_prevents_a_drop() {
    cluster.create("doubt", 2);
    Command prepare =
        new Command.Prepare(
            new Encoder().u64(7).u64(1).u64(1).toBytes(),
            new TransactionMetadata(0, List.of("doubt"), Protocol.TWO_PHASE).encode(),
            new TransactionPart(List.of(), List.of(new Command.Put(KEY, utf8("v")))));
    var _ =
        cluster
            .server(2)
            .keyspaces()
            .find("doubt")
            .orElseThrow()
            .keys()
            .submit(prepare)
            .join()
            .orElseThrow();

    assertThatThrownBy(() -> client.dropKeyspace("doubt")).hasMessageContaining("prepared in it");
    var listed =
        service().list(ListRequest.getDefaultInstance()).getTransactionsList().stream()
            .filter(each -> each.getPreparedInList().contains("doubt"))
            .findFirst()
            .orElseThrow();
    var _ =
        service()
            .resolve(
                ResolveRequest.newBuilder()
                    .setId(listed.getId())
                    .setWord("test")
                    .setOutcome(Decision.COMMITTED)
                    .build());
    assertThat(value(cluster, "doubt")).isEqualTo("v");
    client.dropKeyspace("doubt");
  }

  @Test
  void a_history_is_replaced_from_another_member() {
    cluster.create("past", 1);
    var keys = cluster.server(1).keyspaces().find("past").orElseThrow().keys();
    var _ = keys.group().submit(Sessions.openCommand(5)).join().orElseThrow();
    CompletableFuture<Object> replaced = new CompletableFuture<>();
    cluster
        .server(0)
        .server()
        .core()
        .serviceArea()
        .participants()
        .find("past")
        .orElseThrow()
        .replaceHistory(77, replaced::complete);
    var _ = replaced.join();
    assertThat(
            keys.query(Consistency.LINEARIZABLE, _ -> keys.sessions().history())
                .join()
                .orElseThrow())
        .isEqualTo(77);
  }

  @Test
  void backups_have_whole_transactions_and_are_restored_with_their_settings(@TempDir Path folder)
      throws IOException {
    cluster.create("north", 1);
    cluster.create("south", 1, 2);
    for (int i = 0; i < 4; i++) {
      var _ =
          cluster
              .kv(0, "north")
              .put(
                  PutRequest.newBuilder()
                      .setKey(bytes("long" + i))
                      .setValue(bytes("x".repeat(200_000)))
                      .build());
    }
    var _ =
        KeyspacesGrpc.newBlockingStub(cluster.server(0).channel())
            .update(
                UpdateKeyspaceRequest.newBuilder()
                    .setName("south")
                    .setRequestsPerSecond(90_000)
                    .build());
    assertThat(count()).isInstanceOf(Outcome.Done.class);

    Path file = folder.resolve("cluster.db");
    AtomicBoolean isOver = new AtomicBoolean();
    var counting =
        CompletableFuture.runAsync(() -> {
          while (!isOver.get()) {
            var _ = count();
          }
        });
    try {
      for (int round = 0; round < 6; round++) {
        try (OutputStream out = Files.newOutputStream(file)) {
          client.backupCluster(out);
        }
        assertThat(savedRevision(file, "north")).isEqualTo(4 + savedRevision(file, "south"));
      }
    } finally {
      isOver.set(true);
      counting.join();
    }
    cluster
        .server(0)
        .await(
            "the end of all transactions",
            () -> service().list(ListRequest.getDefaultInstance()).getTransactionsCount() == 0);

    try (PlacedCluster restored = restoreTwoMembers(file, folder)) {
      assertThat(value(restored, "north")).isEqualTo(value(restored, "south"));
      var core = restored.server(0).server().core();
      var saved =
          core.cluster()
              .query(Consistency.LINEARIZABLE, state -> state.catalogue().byName())
              .join()
              .orElseThrow();
      assertThat(saved.get("north").placement().members()).hasSize(1);
      assertThat(saved.get("south").placement().replicas()).isEqualTo(2);
      assertThat(saved.get("south").settings().requestsPerSecond()).isEqualTo(90_000);
    }
  }

  private static Outcome<Bytes> count() {
    return transactions.run(attempt -> {
      Bytes next =
          utf8(
              ""
                  + (1
                      + Integer.parseInt(
                          attempt.get("north", KEY).map(Bytes::toUtf8).orElse("0"))));
      attempt.put("north", KEY, next);
      attempt.put("south", KEY, next);
      return next;
    });
  }

  private static long savedRevision(Path file, String keyspace) throws IOException {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      return backup.furtherKeyspaces().entrySet().stream()
          .filter(each -> each.getKey().name().equals(keyspace))
          .findFirst()
          .orElseThrow()
          .getValue()
          .revision();
    }
  }

  private static PlacedCluster restoreTwoMembers(Path file, Path folder) throws IOException {
    List<Integer> ports = FreePorts.find(2);
    for (int i = 0; i < 2; i++) {
      ServerOptions options =
          ServerOptions.parse(
              List.of(
                  "--name=" + "ab".charAt(i),
                  "--data-dir=" + folder.resolve("m" + i),
                  "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(i),
                  "--initial-cluster=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d"
                      .formatted(ports.get(0), ports.get(1))));
      try (EtcdBackup backup = EtcdBackup.open(file)) {
        var _ = new Restore(backup, options, 1000, _ -> {}).run();
      }
      try (StoppedNode disk = StoppedNode.open(options.logFolder())) {
        ClusterState state = new ClusterState();
        disk.replay(Keyspaces.CLUSTER_GROUP, state);
        assertThat(state.placementSettings().paused()).isTrue();
        NodeId self = new NodeId(disk.identity().nodeId());
        assertThat(state.catalogue().furtherEntries())
            .allMatch(entry ->
                entry.placement().isHeldBy(self) == disk.groups().containsKey(entry.group()));
      }
    }
    return new PlacedCluster(ports, folder);
  }
}
