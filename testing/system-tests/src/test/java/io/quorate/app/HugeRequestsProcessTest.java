package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server with the heap of `QUORATE_MEMORY=256m` and ten times that much data. Its keys alone are
/// larger than the heap.
@CampaignTest
@Timeout(1200)
class HugeRequestsProcessTest {
  private static final int DISK_MEGABYTES = 5000;
  private static final int KEYS = 400_000;
  private static final int KEY_BYTES = 250;
  private static final int KEYS_PER_TXN = 1000;
  private static final int LARGE_VALUES = 2500;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[1 << 20]);
  private static final long LEASE = 7;

  /// One key in each page of the tree has the lease.
  private static final int LEASED_EVERY = 32;

  @TempDir private Path folder;
  private ServerProcess server;
  private ManagedChannel channel;

  @Test
  void a_server_survives_the_largest_requests_a_kill_and_a_full_disk() throws Exception {
    List<String> command = Quorate.java(Main.class.getName(), "-Xmx96m");
    command.add(ServerCommand.NAME);
    List<String> flags =
        List.of("--log-format=console", "--max-txn-ops=1000", "--quota-backend-bytes=-1");
    Path data = folder.resolve("data");
    try (SmallDisk disk = SmallDisk.mount(data, DISK_MEGABYTES);
        LocalCluster cluster = new LocalCluster(data, 1, command, flags)) {
      server = cluster.nodes().getFirst();
      cluster.start();
      connect();
      try {
        fill();
        readEverything();
        killWhileTheLeaseEnds(cluster);
        deleteAllKeysOnFullDisk(disk);
        compactEverything();
        assertThat(server.isAlive()).isTrue();
      } finally {
        var _ = channel.shutdownNow();
      }
    }
  }

  private void connect() {
    channel =
        NettyChannelBuilder.forTarget(server.endpoint().toString())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(5, TimeUnit.MINUTES);
  }

  private static ByteString key(int number) {
    String text =
        "key/%07d/".formatted(number) + Integer.toHexString(number * 0x9e3779b9).repeat(KEY_BYTES);
    return ByteString.copyFromUtf8(text.substring(0, KEY_BYTES));
  }

  private static RangeRequest.Builder prefix(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
  }

  private static DeleteRangeRequest deletion(String prefix) {
    return DeleteRangeRequest.newBuilder()
        .setKey(prefix(prefix).getKey())
        .setRangeEnd(prefix(prefix).getRangeEnd())
        .build();
  }

  private void fill() {
    var _ =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
    for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + KEYS_PER_TXN; i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(key(i))
            .setLease(i % LEASED_EVERY == 0 ? LEASE : 0);
      }
      var _ = kv().txn(txn.build());
    }
    for (int i = 0; i < LARGE_VALUES; i++) {
      ByteString key = ByteString.copyFromUtf8("large/%04d".formatted(i));
      var _ = kv().put(PutRequest.newBuilder().setKey(key).setValue(LARGE).build());
    }
  }

  private void readEverything() {
    assertThat(kv().range(prefix("key/").setKeysOnly(true).build()).getKvsCount()).isEqualTo(KEYS);
    int[] streamed = {0};
    kv().rangeStream(prefix("large/").build())
        .forEachRemaining(part -> streamed[0] += part.getRangeResponse().getKvsCount());
    assertThat(streamed[0]).isEqualTo(LARGE_VALUES);
    assertThat(
            MaintenanceGrpc.newBlockingStub(channel)
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash())
        .isNotZero();
  }

  /// The command is in the log when the server has begun to apply it, so the start replays it.
  private void killWhileTheLeaseEnds(LocalCluster cluster) {
    double committed = Metrics.metric(server, "etcd_server_proposals_committed_total");
    var _ =
        LeaseGrpc.newFutureStub(channel)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
    while (Metrics.metric(server, "etcd_server_proposals_committed_total") < committed + 2) {
      var _ = KVGrpc.newFutureStub(channel).deleteRange(deletion("none/"));
    }
    server.kill();
    cluster.start();
    var _ = channel.shutdownNow();
    connect();
    awaitCount("key/", KEYS - KEYS / LEASED_EVERY);
  }

  private void deleteAllKeysOnFullDisk(SmallDisk disk) throws Exception {
    disk.fill();
    CompletableFuture<?> deletion =
        CompletableFuture.runAsync(() -> kv().deleteRange(deletion("key/")));
    assertThat(deletion).as("the deletion waits for space").failsWithin(2, TimeUnit.MINUTES);
    assertThat(Metrics.metric(server, "quorate_log_full")).isOne();
    disk.free();
    awaitCount("key/", 0);
  }

  private void compactEverything() {
    long revision = kv().deleteRange(deletion("large/")).getHeader().getRevision();
    var _ = kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
    var _ =
        LocalCluster.await(
            "an empty store",
            () ->
                Optional.of(Metrics.metric(server, "etcd_mvcc_db_total_size_in_use_in_bytes"))
                    .filter(bytes -> bytes < 1 << 20));
  }

  /// Requests time out while a long command is applied.
  private void awaitCount(String prefix, long expected) {
    long count =
        LocalCluster.await(
            "a response",
            () -> {
              try {
                return Optional.of(
                    kv().range(prefix(prefix).setCountOnly(true).build()).getCount());
              } catch (StatusRuntimeException _) {
                assertThat(server.isAlive()).as(server.lastLogLines()).isTrue();
                return Optional.empty();
              }
            });
    assertThat(count).isEqualTo(expected);
  }
}
