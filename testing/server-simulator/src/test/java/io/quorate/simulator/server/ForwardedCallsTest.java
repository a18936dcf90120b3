package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Lock;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import io.quorate.workloads.testbed.Wiretap;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients call members that have no replica of their keyspace, or lose it.
@SlowTest
class ForwardedCallsTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private static final ClientRoute REQUIRING_LEADER =
      ClientRoute.DIRECT.withWiretap(
          new Wiretap() {
            @Override
            public void begins(Metadata headers) {
              headers.put(Wiretap.header("hasleader"), "true");
            }
          });

  @AutoClose private final PlacedKeyspace keyspace = new PlacedKeyspace(1, EngineName.RAFT);
  private final SimulatedCluster cluster = keyspace.cluster;
  private final World world = keyspace.world;

  private Outcome<Written> put(ClientRoute route) {
    return cluster.await(
        cluster.begin(
            route,
            cluster.server(1),
            client -> client.inKeyspace(PlacedKeyspace.NAME).put(KEY, KEY)));
  }

  private void assertRefused(ClientRoute route, String reason) {
    assertThat(put(route)).isInstanceOf(Outcome.Failed.class).asString().contains(reason);
  }

  @ParameterizedTest
  @EnumSource
  void outcomes_sessions_and_watches_are_right_under_faults(EngineName engine) {
    var _ = Seeds.of(1, 3, 10).forEach(seed -> RandomForwarding.simulate(seed, engine));
  }

  @Test
  void watches_leases_locks_and_reads_go_on_while_the_keyspace_leaves_and_returns() {
    List<List<Bytes>> watches = List.of(keyspace.watch(1, "k"), keyspace.watch(3, "k"));
    Bytes name = Bytes.utf8("lock");
    EtcdClient holder =
        cluster.client(ClientRoute.DIRECT, new NodeId(4)).inKeyspace(PlacedKeyspace.NAME);
    Lock held = cluster.await(holder.lockAsync(name, Duration.ofSeconds(5)));
    long lease = cluster.await(holder.leaseAsync(Duration.ofSeconds(5))).id();
    LockRequest request =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).setLease(lease).build();
    // As etcd's clients do, this one sends its request once.
    var waiting =
        cluster
            .clientProcess()
            .via(ClientRoute.DIRECT)
            .client(List.of(cluster.endpoint(world.machine(3))), Duration.ofHours(1))
            .inKeyspace(PlacedKeyspace.NAME)
            .callAsync(LockGrpc.getLockMethod(), request);
    var _ = put(ClientRoute.DIRECT).orElseThrow();

    for (long[] members : new long[][] {{1, 4, 5}, {1, 2, 5}, {1, 2, 3}, {3, 4, 5}}) {
      keyspace.beginMove(members);
      for (int step = 0; step < 100 || keyspace.entry().placement().isMoving(); step++) {
        assertThat(step).as("steps of the move").isLessThan(2000);
        var read =
            keyspace.at(
                1 + step % PlacedKeyspace.MEMBERS,
                client -> client.get(KEY, ReadLevel.SERIALIZABLE));
        assertThat(cluster.await(read).keyValues()).hasSize(1);
        world.advance(Duration.ofMillis(30));
      }
      var _ = put(ClientRoute.DIRECT).orElseThrow();
    }

    world.await(
        "all events",
        PlacedKeyspace.LONG,
        () -> watches.stream().allMatch(seen -> seen.size() == 5));
    assertThat(held.isHeld()).isTrue();
    assertThat(waiting).isNotDone();
    cluster.await(held.closeAsync());
    assertThat(cluster.await(waiting).getKey().toStringUtf8()).startsWith("lock/");
  }

  @Test
  void a_new_replica_serves_nothing_before_it_has_caught_up() {
    var _ = put(ClientRoute.DIRECT).orElseThrow();
    IntStream.of(3, 4).forEach(replica -> world.machine(replica).kill());
    world.advance(Duration.ofSeconds(10));
    keyspace.beginMove(1, 4, 5);
    world.advance(Duration.ofSeconds(1));
    assertThat(
            cluster
                .await(keyspace.at(1, client -> client.get(KEY, ReadLevel.SERIALIZABLE)))
                .keyValues())
        .hasSize(1);
    assertRefused(REQUIRING_LEADER, "etcdserver: no leader");
  }

  @Test
  void a_write_avoids_a_replica_whose_connection_has_closed() {
    var _ = put(ClientRoute.DIRECT).orElseThrow();
    var _ = put(ClientRoute.DIRECT).orElseThrow(); // at the leader
    cluster.leader(keyspace.entry().group()).life().machine().kill();
    world.advance(Duration.ofMillis(100));

    assertThat(put(ClientRoute.DIRECT)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_write_is_refused_if_no_replica_is_reachable() {
    IntStream.of(3, 4, 5).forEach(replica -> world.machine(replica).kill());
    world.advance(Duration.ofSeconds(1));
    assertRefused(ClientRoute.DIRECT, "reaches no replica of keyspace 'placed'");
    assertRefused(REQUIRING_LEADER, "etcdserver: no leader");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5})
  void a_replica_that_is_cut_off_from_its_group_is_avoided(int isolated) {
    IntStream.of(2, 3, 4, 5)
        .filter(other -> other != isolated)
        .forEach(other -> {
          cluster.cut(world.machine(isolated), world.machine(other));
          cluster.cut(world.machine(other), world.machine(isolated));
        });
    world.advance(Duration.ofSeconds(10));
    assertThat(put(ClientRoute.DIRECT)).isInstanceOf(Outcome.Done.class);
    assertThat(put(REQUIRING_LEADER)).isInstanceOf(Outcome.Done.class);
  }
}
