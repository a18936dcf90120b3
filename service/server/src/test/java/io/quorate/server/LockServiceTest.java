package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.CampaignResponse;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.election.LeaderKey;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.LeaderResponse;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// etcd's `Lock` and `Election` services, as their clients see them.
@Timeout(60)
class LockServiceTest {
  private static TestServer server;
  private static LockGrpc.LockFutureStub locks;
  private static ElectionGrpc.ElectionFutureStub elections;
  private static LeaseGrpc.LeaseBlockingStub leases;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, ServerLimits.ofProcess());
    locks = LockGrpc.newFutureStub(server.channel());
    elections = ElectionGrpc.newFutureStub(server.channel());
    leases = LeaseGrpc.newBlockingStub(server.channel());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static long lease() {
    return leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(100).build()).getID();
  }

  private static ListenableFuture<LockResponse> lock(String name, long lease) {
    return locks.lock(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build());
  }

  private static long waiting(String prefix) {
    return KVGrpc.newBlockingStub(server.channel())
        .range(
            RangeRequest.newBuilder()
                .setKey(bytes(prefix + "/"))
                .setRangeEnd(bytes(prefix + "0"))
                .setCountOnly(true)
                .build())
        .getCount();
  }

  @Test
  void a_lock_passes_from_one_client_to_the_next() throws Exception {
    long first = lease();
    LockResponse held = lock("turns", first).get();
    assertThat(held.getKey().toStringUtf8()).isEqualTo("turns/" + Long.toHexString(first));
    assertThat(lock("turns", first).get().getKey()).isEqualTo(held.getKey());
    ListenableFuture<LockResponse> second = lock("turns", lease());
    server.await("the second client", () -> waiting("turns") == 2);
    long thirdLease = lease();
    ListenableFuture<LockResponse> third = lock("turns", thirdLease);
    server.await("the third client", () -> waiting("turns") == 3);
    assertThat(second.isDone() || third.isDone()).isFalse();
    locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build()).get();
    LockResponse next = second.get(20, TimeUnit.SECONDS);
    assertThat(third.isDone()).isFalse();
    locks.unlock(UnlockRequest.newBuilder().setKey(next.getKey()).build()).get();
    third.get(20, TimeUnit.SECONDS);
  }

  @Test
  void the_key_of_a_negative_lease_has_a_sign() throws Exception {
    var _ = leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(-9).setTTL(100).build());
    assertThat(lock("negative", -9).get().getKey().toStringUtf8()).isEqualTo("negative/-9");
  }

  @Test
  void unlock_requires_a_key() {
    assertThatThrownBy(() -> locks.unlock(UnlockRequest.getDefaultInstance()).get())
        .hasMessageContaining("etcdserver: key is not provided");
  }

  @Test
  void the_end_of_a_lease_releases_its_lock() throws Exception {
    long first = lease();
    lock("expiring", first).get();
    ListenableFuture<LockResponse> second = lock("expiring", lease());
    long third = lease();
    ListenableFuture<LockResponse> waiting = lock("expiring", third);
    server.await("all clients", () -> waiting("expiring") == 3);
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(third).build());
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(first).build());
    LockResponse held = second.get(20, TimeUnit.SECONDS);
    locks.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build()).get();
    assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS))
        .hasMessageContaining("mutex: session is expired");
  }

  @Test
  void a_client_that_gives_up_leaves_the_queue() throws Exception {
    LockResponse held = lock("impatient", 0).get();
    ListenableFuture<LockResponse> impatient = lock("impatient", lease());
    server.await("the client", () -> waiting("impatient") == 2);
    impatient.cancel(true);
    server.await("its end", () -> waiting("impatient") == 1);
    assertThat(held.getKey().toStringUtf8()).startsWith("impatient/");
  }

  @Test
  void a_json_client_that_gives_up_leaves_the_queue() throws Exception {
    LockResponse held = lock("json", 0).get();
    assertThat(held.getKey().toStringUtf8()).startsWith("json/");
    String body = "{\"name\":\"anNvbg==\"}"; // "json"
    try (RawClient client = new RawClient(server)) {
      client.send(
          "POST /v3/lock/lock HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.length(), body));
      server.await("the client", () -> waiting("json") == 2);
    }
    server.await("its end", () -> waiting("json") == 1);
  }

  @Test
  void a_leader_proclaims_values_until_it_resigns() throws Exception {
    ByteString name = bytes("office");
    assertThatThrownBy(
            () -> elections.leader(LeaderRequest.newBuilder().setName(name).build()).get())
        .hasMessageContaining("election: no leader");
    LeaderKey one = campaign(name, "one").get().getLeader();
    Iterator<LeaderResponse> seen =
        ElectionGrpc.newBlockingStub(server.channel())
            .observe(LeaderRequest.newBuilder().setName(name).build());
    assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("one"));
    ListenableFuture<CampaignResponse> two = campaign(name, "two");
    elections
        .proclaim(ProclaimRequest.newBuilder().setLeader(one).setValue(bytes("still one")).build())
        .get();
    assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("still one"));
    assertThat(two.isDone()).isFalse();
    elections.resign(ResignRequest.newBuilder().setLeader(one).build()).get();
    assertThat(two.get(20, TimeUnit.SECONDS).getLeader().getRev()).isGreaterThan(one.getRev());
    assertThat(seen.next().getKv().getValue()).isEqualTo(bytes("two"));
    assertThatThrownBy(
            () -> elections.proclaim(ProclaimRequest.newBuilder().setLeader(one).build()).get())
        .hasMessageContaining("election: not leader");
    assertThatThrownBy(() -> elections.proclaim(ProclaimRequest.getDefaultInstance()).get())
        .hasMessageContaining("\"leader\" field must be provided");
  }

  private static ListenableFuture<CampaignResponse> campaign(ByteString name, String value) {
    return elections.campaign(
        CampaignRequest.newBuilder()
            .setName(name)
            .setLease(lease())
            .setValue(bytes(value))
            .build());
  }
}
