package io.quorate.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.LeaseTimeToLiveResponse;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.backup.EtcdBackup;
import io.quorate.backup.EtcdDirectory;
import io.quorate.backup.EtcdLog;
import io.quorate.bytes.system.Child;
import io.quorate.kv.Command;
import io.quorate.kv.random.RandomRequests;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.restore.LogReplay;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves the same data from etcd to Quorate and back, by the backups of both.
@SystemTest
class BackupDifferentialTest {
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  private static final int COMMANDS = 400;
  private static final long LEASE = 77;
  private static final ByteString TEA = ByteString.copyFromUtf8("tea");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "multi-paxos"})
  void a_backup_of_either_can_be_restored_by_the_other(String engine)
      throws IOException, InterruptedException {
    requireEtcd();
    Path ofEtcd = folder.resolve("etcd.db");
    Path ofQuorate = folder.resolve("quorate.db");
    List<Answer> expected;
    try (ServerUnderTest etcd = ServerUnderTest.etcd(Files.createDirectory(folder.resolve("1")))) {
      fill(etcd);
      expected = content(etcd);
      etcd.save(ofEtcd);
    }
    restore(ofEtcd, folder.resolve("2"), engine);
    try (ServerUnderTest quorate =
        ServerUnderTest.quorate(folder.resolve("2"), "--engine=" + engine)) {
      assertThat(content(quorate)).isEqualTo(expected);
      quorate.save(ofQuorate);
    }
    restoreWithEtcdctl(ofQuorate, folder.resolve("3"));
    try (ServerUnderTest etcd = ServerUnderTest.etcd(folder.resolve("3"))) {
      assertThat(content(etcd)).isEqualTo(expected);
    }
  }

  @Test
  void users_still_log_in_and_have_their_rights() throws IOException, InterruptedException {
    requireEtcd();
    Path ofEtcd = folder.resolve("etcd.db");
    Path ofQuorate = folder.resolve("quorate.db");
    try (ServerUnderTest etcd = ServerUnderTest.etcd(Files.createDirectory(folder.resolve("1")))) {
      etcd.awaitReady(KVGrpc.getRangeMethod(), everything(0));
      addUsers(etcd);
      assertRights(etcd);
      etcd.save(ofEtcd, etcd.login("root", "secret"));
    }
    restore(ofEtcd, folder.resolve("2"), "raft");
    try (ServerUnderTest quorate = ServerUnderTest.quorate(folder.resolve("2"))) {
      assertRights(quorate);
      quorate.save(ofQuorate, quorate.login("root", "secret"));
    }
    restoreWithEtcdctl(ofQuorate, folder.resolve("3"));
    try (ServerUnderTest etcd = ServerUnderTest.etcd(folder.resolve("3"))) {
      assertRights(etcd);
    }
  }

  /// Most changes are only in the write-ahead log of etcd.
  @Test
  void the_directory_of_a_killed_etcd_has_all_changes() throws IOException {
    requireEtcd();
    Path killed = Files.createDirectory(folder.resolve("1"));
    List<Answer> expected;
    try (ServerUnderTest etcd = ServerUnderTest.crashingEtcd(killed)) {
      fill(etcd);
      var _ = change(etcd);
      expected = content(etcd);
    }
    EtcdLog log = restoreDirectory(killed, folder.resolve("2"));
    assertThat(log.size()).isGreaterThan(COMMANDS / 2);
    assertThat(log.unsupported()).isEmpty();
    try (ServerUnderTest quorate = ServerUnderTest.quorate(folder.resolve("2"))) {
      assertThat(content(quorate)).isEqualTo(expected);
    }
  }

  @Test
  void the_directory_of_a_killed_etcd_has_all_users() throws IOException {
    requireEtcd();
    Path killed = Files.createDirectory(folder.resolve("1"));
    try (ServerUnderTest etcd = ServerUnderTest.crashingEtcd(killed)) {
      etcd.awaitReady(KVGrpc.getRangeMethod(), everything(0));
      addUsers(etcd);
      assertRights(etcd);
    }
    var _ = restoreDirectory(killed, folder.resolve("2"));
    try (ServerUnderTest quorate = ServerUnderTest.quorate(folder.resolve("2"))) {
      assertRights(quorate);
      Answer all =
          quorate.answer(KVGrpc.getRangeMethod(), everything(0), quorate.login("root", "secret"));
      assertThat(((Answer.Done) all).revision()).as("after the put of root").isEqualTo(3);
    }
  }

  private static void addUsers(ServerUnderTest server) {
    done(
        server.answer(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build()));
    done(
        server.answer(
            AuthGrpc.getUserGrantRoleMethod(),
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build()));
    done(
        server.answer(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName("reader").setPassword("read").build()));
    done(
        server.answer(
            AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName("tea").build()));
    done(
        server.answer(
            AuthGrpc.getRoleGrantPermissionMethod(),
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("tea")
                .setPerm(Permission.newBuilder().setKey(TEA).setPermType(Permission.Type.READ))
                .build()));
    done(
        server.answer(
            AuthGrpc.getUserGrantRoleMethod(),
            AuthUserGrantRoleRequest.newBuilder().setUser("reader").setRole("tea").build()));
    done(server.answer(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()));
  }

  /// Waits until the server has a leader.
  private static String login(ServerUnderTest server) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try {
        return server.login("reader", "read");
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.UNAVAILABLE
            || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
  }

  private static void assertRights(ServerUnderTest server) {
    String reader = login(server);
    done(
        server.answer(
            KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(TEA).build(), reader));
    PutRequest put = PutRequest.newBuilder().setKey(TEA).build();
    assertThat(server.answer(KVGrpc.getPutMethod(), put, reader))
        .isEqualTo(
            new Answer.Failed(Status.Code.PERMISSION_DENIED, "etcdserver: permission denied"));
    done(server.answer(KVGrpc.getPutMethod(), put, server.login("root", "secret")));
  }

  private static void done(Answer answer) {
    assertThat(answer).isInstanceOf(Answer.Done.class);
  }

  private static void requireEtcd() {
    ServerUnderTest.requireEtcd();
    Programs.require(ETCDCTL, "etcd-client");
  }

  private static void fill(ServerUnderTest server) {
    var _ = range(server, 0);
    var _ =
        server.answer(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
    long revision = change(server);
    var _ =
        server.answer(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("leased"))
                .setLease(LEASE)
                .build());
    var _ =
        server.answer(
            KVGrpc.getCompactMethod(),
            CompactionRequest.newBuilder().setRevision(revision / 2).setPhysical(true).build());
  }

  /// Makes random changes.
  private static long change(ServerUnderTest server) {
    RandomRequests requests = new RandomRequests(new SplittableRandom(1));
    long revision = 1;
    for (int i = 0; i < COMMANDS; i++) {
      Answer answer =
          switch (requests.command(revision)) {
            case Command.Put put -> server.answer(KVGrpc.getPutMethod(), RequestMessages.put(put));
            case Command.DeleteRange delete ->
                server.answer(KVGrpc.getDeleteRangeMethod(), RequestMessages.delete(delete));
            case Command.Txn txn
                when !Differences.hasUnknownSortOption(txn) && !Differences.mayEndEtcd(txn) ->
                server.answer(KVGrpc.getTxnMethod(), RequestMessages.txn(txn));
            case Command.Compact _ -> range(server, 0);
            default -> range(server, 0);
          };
      revision = answer instanceof Answer.Done done ? done.revision() : revision;
    }
    return revision;
  }

  /// All keys now and at an earlier revision, and the hash over all versions.
  private static List<Answer> content(ServerUnderTest server) {
    server.awaitReady(KVGrpc.getRangeMethod(), everything(0));
    Answer now = range(server, 0);
    long revision = ((Answer.Done) now).revision();
    return List.of(
        now,
        range(server, revision * 3 / 4),
        Differences.withoutHashRevision(
            server.answer(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance())),
        lease(server));
  }

  private static Answer lease(ServerUnderTest server) {
    Answer answer =
        server.answer(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
    return answer instanceof Answer.Done(LeaseTimeToLiveResponse lease)
        ? new Answer.Done(lease.toBuilder().clearTTL().build())
        : answer;
  }

  private static Answer range(ServerUnderTest server, long revision) {
    return server.answer(KVGrpc.getRangeMethod(), everything(revision));
  }

  private static RangeRequest everything(long revision) {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    return RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setRevision(revision).build();
  }

  private static void restore(Path file, Path target, String engine) throws IOException {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      var _ = new Restore(backup, options(target, engine), 0, _ -> {}).run();
    }
  }

  private static ServerOptions options(Path target, String engine) {
    List<String> flags = List.of("--data-dir=" + target, "--engine=" + engine);
    return ServerOptions.parse(flags);
  }

  private static EtcdLog restoreDirectory(Path source, Path target) throws IOException {
    try (EtcdDirectory directory = EtcdDirectory.open(source)) {
      EtcdBackup database = directory.database();
      LogReplay later = new LogReplay(directory.log(), database.alarms());
      var _ =
          new Restore(
                  Optional.of(database),
                  Optional.of(later),
                  Map.of(),
                  options(target, "raft"),
                  0,
                  _ -> {})
              .run();
      return directory.log();
    }
  }

  private static void restoreWithEtcdctl(Path file, Path target)
      throws IOException, InterruptedException {
    Child.of(ETCDCTL.toString(), "snapshot", "restore", file.toString(), "--data-dir=" + target)
        .variable("ETCDCTL_API", "3")
        .runChecked();
  }
}
