package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AlarmType;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.memory.Share;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server with 12,000 bytes of resident memory, and two keyspaces with far higher quotas.
class StoreMemoryTest {
  private static final long STORE_BYTES_MAX = 12_000;
  private static final String FULL =
      "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";

  @TempDir private Path folder;

  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    server =
        TestServer.alone(
            folder,
            TestServer.TIGHT.with(Share.RESIDENT, STORE_BYTES_MAX),
            "--quorate-disarm-alarms");
    channel = server.newChannel();
    var _ =
        KeyspacesGrpc.newBlockingStub(channel)
            .create(CreateKeyspaceRequest.newBuilder().setName("orders").build());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private void replaceServer(ServerLimits limits, String... flags) {
    stop();
    server = TestServer.alone(folder.resolve("another"), limits, flags);
    channel = server.newChannel();
  }

  private KVGrpc.KVBlockingStub kv(String keyspace) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return KVGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  /// Takes 5,000 bytes of resident memory.
  private void grantLeases(String keyspace) {
    var leases = LeaseGrpc.newBlockingStub(kv(keyspace).getChannel());
    for (int i = 0; i < 25; i++) {
      var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
    }
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[5000]))
        .build();
  }

  @Test
  void all_keyspaces_together_are_limited_to_the_available_memory() {
    MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
    grantLeases("orders");
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).isEmpty();
    kv("default").put(put("a"));
    grantLeases("default");

    assertThat(catchThrowable(() -> kv("orders").put(put("b")))).hasMessage(FULL);
    assertThat(catchThrowable(() -> kv("default").put(put("b")))).hasMessage(FULL);
    assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
        .singleElement()
        .extracting(AlarmMember::getAlarm)
        .isEqualTo(AlarmType.NOSPACE);
    assertThat(
            kv("default")
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(put("a").getKey()).build())
                .getDeleted())
        .isOne();

    var _ =
        KeyspacesGrpc.newBlockingStub(channel)
            .drop(DropKeyspaceRequest.newBuilder().setName("orders").build());
    server.await(
        "the end of the alarm",
        () -> maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList().isEmpty());
    // The server forgets the dropped keyspace a little later.
    server.await(
        "room for another key", () -> catchThrowable(() -> kv("default").put(put("b"))) == null);
  }

  @Test
  void the_largest_keyspace_leaves_memory_to_the_others() {
    PutRequest small = put("a").toBuilder().clearValue().build();
    kv("default").put(small);
    grantLeases("orders");
    var size = server.server().core().keyspaces().find("orders").orElseThrow().size();
    server.await("a reserve", () -> size.residentReserve() > 0);

    assertThat(catchThrowable(() -> List.of("orders", "orders").forEach(this::grantLeases)))
        .hasMessage(FULL);

    var leases = LeaseGrpc.newBlockingStub(channel);
    for (int i = 0; i < 3; i++) {
      assertThat(leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID())
          .isNotZero();
    }
  }

  /// Each has too few changes for a write of its own, and all of them are obsolete.
  @Test
  void idle_keyspaces_do_not_keep_their_changes_in_memory() {
    replaceServer(TestServer.TIGHT.with(Share.PAGES, 8 << 20));
    PutRequest large =
        put("a").toBuilder().setValue(ByteString.copyFrom(new byte[450_000])).build();
    for (int i = 0; i < 30; i++) {
      String name = "idle" + i;
      var _ =
          KeyspacesGrpc.newBlockingStub(channel)
              .create(CreateKeyspaceRequest.newBuilder().setName(name).build());
      for (int version = 0; version < 2; version++) {
        var _ = kv(name).put(large);
      }
    }
    server.await(
        "written pages", () -> server.metric("quorate_memory_bytes{account=\"pages\"}") <= 5 << 20);
  }

  @Test
  void a_compaction_at_the_revision_of_a_deletion_frees_its_keys() {
    replaceServer(TestServer.TIGHT);
    for (int i = 0; i < 40; i++) {
      server.put(i + "k".repeat(50_000), 0);
    }
    ByteString all = ByteString.copyFrom(new byte[1]);
    long revision =
        kv("default")
            .deleteRange(DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
            .getHeader()
            .getRevision();
    var _ = kv("default").compact(CompactionRequest.newBuilder().setRevision(revision).build());
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    server.await(
        "free space",
        () -> maintenance.status(StatusRequest.getDefaultInstance()).getDbSizeInUse() < 50_000);
  }

  @Test
  void a_full_store_frees_deleted_keys_although_a_write_came_before_the_compaction() {
    replaceServer(
        TestServer.TIGHT, "--quota-backend-bytes=" + (4 << 20), "--quorate-disarm-alarms");
    for (int i = 0; ; i++) {
      assertThat(i).as("puts until the store is full").isLessThan(100);
      PutRequest next = put(i + "k".repeat(50_000));
      if (catchThrowable(() -> kv("default").put(next)) != null) {
        break;
      }
    }
    ByteString all = ByteString.copyFrom(new byte[1]);
    var first = DeleteRangeRequest.newBuilder().setKey(TestServer.bytes("1")).setRangeEnd(all);
    long revision = kv("default").deleteRange(first.build()).getHeader().getRevision();
    var _ = kv("default").deleteRange(first.setKey(all).build());
    var _ = kv("default").compact(CompactionRequest.newBuilder().setRevision(revision).build());
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    server.await(
        "free space",
        () -> maintenance.status(StatusRequest.getDefaultInstance()).getDbSizeInUse() < 100_000);
  }

  @Test
  void history_after_a_compaction_stays_although_it_has_large_deletions() {
    replaceServer(TestServer.TIGHT);
    for (int i = 0; i < 80; i++) {
      server.put((i % 2) + "/" + i + "k".repeat(50_000), 0);
    }
    long revision = 0;
    for (String end : List.of("1", "2")) {
      revision =
          kv("default")
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(TestServer.bytes("0"))
                      .setRangeEnd(TestServer.bytes(end))
                      .build())
              .getHeader()
              .getRevision();
    }
    var _ =
        kv("default")
            .compact(
                CompactionRequest.newBuilder().setRevision(revision - 1).setPhysical(true).build());
    RangeRequest old =
        RangeRequest.newBuilder().setKey(TestServer.bytes("0")).setRevision(revision - 1).build();
    long end = System.nanoTime() + 500_000_000;
    server.await(
        "some rounds of maintenance",
        () -> kv("default").range(old).getCount() == 0 && System.nanoTime() - end > 0);
  }
}
