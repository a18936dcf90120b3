package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.quorate.api.activity.ActivityGrpc;
import io.quorate.api.activity.ActivityRequest;
import io.quorate.api.activity.ActivityResponse;
import io.quorate.api.activity.LaggingWatcher;
import io.quorate.api.activity.SlowRequest;
import io.quorate.api.activity.StageTime;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.EtcdClient;
import io.quorate.client.Lock;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each test has its own keyspace, whose only replica is on member 1.
@SlowTest
@Timeout(120)
class ActivityServiceTest {
  private static final String ADDRESS = "127\\.0\\.0\\.1:\\d+";

  private static PlacedCluster cluster;
  private static EtcdClient root;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new PlacedCluster(2, folder);
    var auth = AuthGrpc.newBlockingStub(cluster.server(0).channel());
    for (String user : List.of("root", "tenant", "plain")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(user).build());
    }
    auth.userGrantRole(
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    root =
        EtcdClient.of(
            cluster.endpoint(0).withCredentials(new Credentials("root", "root")), TIMEOUT);
  }

  @AfterAll
  static void stop() {
    root.close();
    cluster.close();
  }

  private static Channel as(String user, int member, String keyspace) {
    String token =
        AuthGrpc.newBlockingStub(cluster.server(member).channel())
            .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(user).build())
            .getToken();
    return cluster.channel(member, keyspace, "token", token);
  }

  private static void put(Channel channel, String key, int valueBytes) {
    KVGrpc.newBlockingStub(channel)
        .put(
            PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes("v".repeat(valueBytes)))
                .build());
  }

  private static ActivityResponse recent(Channel channel, String keyspace) {
    return ActivityGrpc.newBlockingStub(channel)
        .recent(ActivityRequest.newBuilder().setKeyspace(keyspace).setWindowSeconds(60).build());
  }

  private static List<String> stages(SlowRequest request) {
    return request.getStagesList().stream().map(StageTime::getStage).toList();
  }

  @Test
  void writes_and_long_reads_have_their_stages_and_sizes() {
    cluster.create("staged", 1);
    Channel channel = as("root", 1, "staged");
    put(channel, "a/1", 700_000);
    put(channel, "a/2", 700_000);
    KVGrpc.newBlockingStub(channel)
        .range(RangeRequest.newBuilder().setKey(bytes("a/")).setRangeEnd(bytes("a0")).build());

    ActivityResponse activity = recent(channel, "staged");
    assertThat(activity.getSlowestList()).hasSize(3);
    for (SlowRequest each : activity.getSlowestList()) {
      if (each.getMethod().equals("KV/Put")) {
        assertThat(stages(each)).containsExactly("admission", "consensus", "disk", "apply");
        assertThat(each.getReceivedBytes()).isBetween(700_000L, 700_100L);
      } else {
        assertThat(stages(each)).containsExactly("admission", "consensus", "read", "sending");
        assertThat(each.getSentBytes()).isBetween(1_400_000L, 1_400_200L);
      }
    }
    assertThat(activity.getLoad().getSyncs()).isPositive();
    assertThat(activity.toString()).doesNotContain("vvv");
  }

  @Test
  void a_forwarded_call_counts_once_at_the_member_of_its_client() {
    cluster.create("remote", 1);
    put(as("root", 0, "remote"), "k", 1);

    SlowRequest request = recent(as("root", 0, "default"), "remote").getSlowest(0);
    assertThat(request.getClient().getAddress()).matches(ADDRESS);
    assertThat(request.getClient().getUser()).isEqualTo("root");
    assertThat(stages(request)).containsExactly("admission", "forwarding");
    assertThat(recent(as("root", 1, "default"), "remote").getMethodsList()).isEmpty();
    assertThat(cluster.server(0).getFromMonitoring("/metrics").body())
        .contains("quorate_keyspace_requests_total{keyspace=\"remote\",kind=\"write\"} 1\n");
  }

  @Test
  void a_tenant_sees_only_its_keyspace_and_other_users_nothing() throws Exception {
    cluster.create("own", 1);
    put(as("root", 0, "own"), "secret/of-a-dropped-keyspace", 1);
    root.dropKeyspace("own");
    cluster.create("own", 1);
    root.keyspaceAdmin().bindUser("tenant", "own");
    put(as("root", 0, "default"), "secret/k", 1);
    Channel tenant = as("tenant", 0, "own");
    put(tenant, "mine/k", 1);

    try (Lock _ = root.lock(Bytes.utf8("secret"), TIMEOUT)) {
      assertThat(recent(tenant, "").toString())
          .contains("mine/k")
          .doesNotContain("secret", "root", "load");
    }
    assertThatThrownBy(() -> recent(tenant, "default")).hasMessageStartingWith("PERMISSION_DENIED");
    assertThatThrownBy(() -> recent(as("plain", 0, "default"), ""))
        .hasMessageStartingWith("PERMISSION_DENIED");
  }

  @Test
  void a_forwarded_watcher_that_does_not_read_lags_under_the_name_of_its_client() throws Exception {
    cluster.create("watched", 1);
    var watch = WatchGrpc.newBlockingV2Stub(as("root", 0, "watched")).watch();
    watch.write(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
            .build());
    assertThat(watch.read().getCreated()).isTrue();
    Channel replica = as("root", 1, "watched");
    List<LaggingWatcher> lagging =
        new ArrayList<>(recent(replica, "watched").getLaggingWatchersList());
    assertThat(lagging).isEmpty();

    cluster
        .server(1)
        .await(
            "a lagging watcher",
            () -> {
              put(replica, "k", 300_000);
              return lagging.addAll(recent(replica, "watched").getLaggingWatchersList());
            });
    watch.cancel("done", null);
    assertThat(lagging.getFirst().getKey()).isEqualTo(bytes("k"));
    assertThat(lagging.getFirst().getClient().getAddress()).matches(ADDRESS);
    assertThat(lagging.getFirst().getClient().getUser()).isEqualTo("root");
  }

  @Test
  void a_member_that_cannot_search_for_locks_answers_and_says_so() {
    cluster.create("busy", 1);
    Channel channel = as("root", 1, "busy");
    LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    OpenCall other = _ -> {};
    other.answerBy(cluster.server(1).server().workers().hashes(), released::join);
    try {
      assertThat(recent(channel, "busy").getOmissionsList())
          .containsExactly("locks of keyspace busy: the member is busy");
    } finally {
      released.complete(true);
    }
  }
}
