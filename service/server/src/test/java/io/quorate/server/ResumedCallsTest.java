package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.testsupport.SlowTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The clients of member 0 never retry, and their token is no longer valid when their replica
/// stops.
@SlowTest
@Timeout(120)
class ResumedCallsTest {
  private static final String SHOP = "shop";

  /// Without a lease, so only the first replica knows the key.
  private static final LockRequest LOCK = LockRequest.newBuilder().setName(bytes("lock")).build();

  private static final RangeRequest QUEUE =
      RangeRequest.newBuilder().setKey(bytes("lock/")).setRangeEnd(bytes("lock0")).build();

  @Test
  void calls_outlast_the_stop_of_their_replica_but_not_of_their_own_member(@TempDir Path folder)
      throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        PlacedCluster cluster = new PlacedCluster(3, folder)) {
      cluster.create(SHOP, 1);
      cluster.bindUser(SHOP);
      String token = cluster.token(0, SHOP);
      Channel channel = cluster.channel(0, SHOP, "token", token);
      Channel root = cluster.channel(0, SHOP, "token", cluster.token(0, "root"));
      var kv = KVGrpc.newBlockingStub(root);
      Iterator<String> watch = watchAsJson(http, cluster, token);
      assertThat(watch.next()).contains("\"created\":true");
      ByteString held = LockGrpc.newBlockingStub(channel).lock(LOCK).getKey();
      var waiting = LockGrpc.newFutureStub(channel).lock(LOCK);
      cluster.server(0).await("the waiter", () -> kv.range(QUEUE).getCount() == 2);
      long queuedAt = kv.range(QUEUE).getHeader().getRevision();
      var leaders =
          ElectionGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT)
              .observe(LeaderRequest.newBuilder().setName(LOCK.getName()).build());
      assertThat(leaders.next().getKv().getKey()).isEqualTo(held);
      var _ = kv.compact(CompactionRequest.newBuilder().setRevision(queuedAt).build());
      var _ =
          AuthGrpc.newBlockingStub(root)
              .userChangePassword(
                  AuthUserChangePasswordRequest.newBuilder()
                      .setName(SHOP)
                      .setPassword("new")
                      .build());

      cluster.stop(1);
      cluster.restart(1);

      var _ = kv.put(PutRequest.newBuilder().setKey(bytes("k")).build());
      assertThat(watch.next()).contains("\"events\"");
      assertThat(waiting).isNotDone();
      var _ = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(held).build());
      var next = leaders.next().getKv();
      assertThat(next.getCreateRevision()).isEqualTo(queuedAt);
      assertThat(waiting.get().getKey()).isEqualTo(next.getKey());

      cluster.stop(0);
      assertThat(watch.next()).contains("server stopped");
      http.shutdownNow();
    }
  }

  private static Iterator<String> watchAsJson(HttpClient http, PlacedCluster cluster, String token)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(0) + "/v3/watch"))
            .header("Authorization", token)
            .POST(BodyPublishers.ofString("{\"create_request\":{\"key\":\"aw==\"}}"))
            .build();
    return http.send(request, BodyHandlers.ofLines()).body().iterator();
  }
}
