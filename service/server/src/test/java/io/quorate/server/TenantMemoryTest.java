package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.client.EtcdClient;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The memory that tenants leave to each other. The account `clients` has 24 MiB.
@SlowTest
@Timeout(120)
class TenantMemoryTest {
  /// So small that a call with one such watcher is never refused for its size.
  private static final int SMALL_KEY_BYTES = 40_000;

  private static final int LARGE_KEY_BYTES = 500_000;

  @TempDir private Path folder;

  private static BlockingClientCall<WatchRequest, WatchResponse> open(Channel channel) {
    return WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(TIMEOUT.multipliedBy(3)).watch();
  }

  private static boolean addWatcher(
      BlockingClientCall<WatchRequest, WatchResponse> call, int keyBytes)
      throws InterruptedException, StatusException {
    call.write(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k".repeat(keyBytes))))
            .build());
    return !call.read().getCanceled();
  }

  @Test
  void idle_keyspaces_free_their_logs_and_most_of_their_pages() {
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      for (int i = 0; i < 30; i++) {
        cluster.create("idle" + i, 0);
        var _ =
            cluster
                .kv(0, "idle" + i)
                .put(
                    PutRequest.newBuilder()
                        .setKey(bytes("k"))
                        .setValue(bytes("v".repeat(500_000)))
                        .build());
      }
      Map.of("pages", 9 << 20, "log", 100_000)
          .forEach((account, bytesMax) ->
              cluster
                  .server(0)
                  .await(
                      "a small account " + account,
                      () ->
                          client.memory().stream()
                              .anyMatch(
                                  each -> each.name().equals(account) && each.bytes() < bytesMax)));
    }
  }

  @Test
  void forwarded_calls_of_one_keyspace_leave_room_for_the_watchers_of_another() throws Exception {
    try (PlacedCluster cluster = new PlacedCluster(2, folder)) {
      cluster.create("loud", 1);
      cluster.create("quiet", 1);

      int watchers = 0;
      while (addWatcher(open(cluster.channel(0, "loud")), SMALL_KEY_BYTES)) {
        watchers++;
      }
      assertThat(watchers).isGreaterThan(100);

      assertThat(addWatcher(open(cluster.channel(0, "quiet")), LARGE_KEY_BYTES)).isTrue();
    }
  }

  /// Each of the streams holds less than any call may.
  @Test
  void watchers_on_many_forwarded_streams_leave_room_for_another_keyspace() throws Exception {
    try (PlacedCluster cluster = new PlacedCluster(2, folder)) {
      cluster.create("loud", 1);
      cluster.create("quiet", 1);
      List<BlockingClientCall<WatchRequest, WatchResponse>> streams = new ArrayList<>();
      for (int i = 0; i < 450; i++) {
        streams.add(open(cluster.channel(0, "loud")));
        assertThat(addWatcher(streams.getLast(), 1)).isTrue();
      }
      int refused = 0;
      for (var stream : streams) {
        refused += addWatcher(stream, 60_000) ? 0 : 1;
      }

      assertThat(refused).isPositive();
      assertThat(addWatcher(open(cluster.channel(0, "quiet")), LARGE_KEY_BYTES)).isTrue();
      var _ = cluster.kv(0, "quiet").put(PutRequest.newBuilder().setKey(bytes("k")).build());
    }
  }

  @Test
  void many_small_connections_of_one_tenant_do_not_evict_the_large_one_of_another()
      throws Exception {
    int port = FreePorts.find(1).getFirst();
    List<ManagedChannel> loud = new ArrayList<>();
    try (PlacedCluster cluster =
        new PlacedCluster(
            1, folder, _ -> List.of("--listen-keyspace-urls=loud=http://127.0.0.1:" + port))) {
      cluster.create("loud", 0);
      cluster.create("quiet", 0);
      var quiet = open(cluster.channel(0, "quiet"));
      assertThat(addWatcher(quiet, 2 * LARGE_KEY_BYTES)).isTrue();

      for (int connection = 0; connection < 60; connection++) {
        loud.add(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
        try {
          for (int call = 0; call < 10; call++) {
            addWatcher(open(loud.getLast()), SMALL_KEY_BYTES);
          }
        } catch (StatusException _) {
          // The server has evicted this connection.
        }
      }

      assertThat(addWatcher(quiet, LARGE_KEY_BYTES)).isTrue();
    } finally {
      loud.forEach(ManagedChannel::shutdownNow);
    }
  }
}
