package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Clients renew leases while the servers execute a command that takes seconds.
class LeasesWithinLongCommandsTest {
  private static final int KEYS = 10_000;
  private static final int PUTS = 100;
  private static final Duration LONG = Duration.ofSeconds(6);
  private static final Duration SECOND = Duration.ofSeconds(1);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY);
  private final World world = cluster.world;

  @BeforeEach
  void many_keys() {
    cluster.found();
    for (int first = 0; first < KEYS; first += PUTS) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + PUTS; i++) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put("k" + i, 0)));
      }
      ask(leader(), KVGrpc.getTxnMethod(), txn.build());
    }
  }

  private SimulatedServer leader() {
    return cluster.leader(2);
  }

  private SimulatedServer follower() {
    NodeId leader = leader().life().id();
    return cluster.running().stream()
        .filter(server -> !server.life().id().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private static PutRequest put(String key, long lease) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build();
  }

  private <Q, A> A ask(SimulatedServer server, MethodDescriptor<Q, A> method, Q request) {
    return cluster.await(cluster.begin(server, client -> client.call(method, request)));
  }

  private CompletableFuture<?> deleteAll(SimulatedServer server) {
    return cluster.begin(server, client -> client.deletePrefix(Bytes.utf8("k")).orElseThrow());
  }

  private void renew(SimulatedServer server, long lease, List<Long> answers) {
    ClientCall.Listener<LeaseKeepAliveResponse> listener =
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(LeaseKeepAliveResponse response) {
            answers.add(response.getTTL());
          }
        };
    server.execute(() ->
        server
            .services()
            .open(LeaseGrpc.getLeaseKeepAliveMethod(), new Metadata(), listener)
            .send(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
  }

  @Test
  void a_lease_lives_as_long_as_it_is_renewed() {
    ask(
        leader(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(7).setTTL(2).build());
    ask(leader(), KVGrpc.getPutMethod(), put("leased", 7));
    CompletableFuture<?> deletion = new CompletableFuture<>();
    List<Long> answers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      if (i == 10) {
        world.machines().forEach(machine -> machine.pace().slowBackground(LONG));
        deletion = deleteAll(leader());
      }
      world.advance(Duration.ofMillis(250));
      renew(leader(), 7, answers);
    }
    assertThat(deletion).isCompleted();
    assertThat(answers).doesNotContain(0L);
    RangeRequest leased =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("leased")).build();
    assertThat(ask(leader(), KVGrpc.getRangeMethod(), leased).getCount()).isOne();
  }

  /// The client's server has executed the command already, and the leader has not.
  @Test
  void a_lease_that_was_granted_can_be_renewed() {
    ask(
        leader(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
    world.advance(SECOND.multipliedBy(5));
    leader().life().machine().pace().slowBackground(LONG);
    List<Long> answers = new ArrayList<>();
    var _ = deleteAll(follower());
    world.advance(SECOND);
    ask(
        follower(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(8).setTTL(10).build());
    renew(follower(), 8, answers);
    world.advance(LONG.plus(SECOND));
    assertThat(answers).containsExactly(10L);
  }

  /// The client's server has not executed the command yet, and does not know the new lease.
  @SlowTest
  @Test
  void a_server_that_is_behind_renews_new_leases() {
    ask(
        leader(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(7).setTTL(100).build());
    world.advance(SECOND.multipliedBy(5));
    follower().life().machine().pace().slowBackground(LONG);
    List<Long> answers = new ArrayList<>();
    var _ = deleteAll(leader());
    world.advance(SECOND);
    ask(
        leader(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setID(8).setTTL(2).build());
    renew(follower(), 8, answers);
    world.advance(SECOND);
    assertThat(answers).containsExactly(2L);
  }
}
