package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Turns and rate limits of keyspaces, on whole servers.
@SlowTest
class KeyspaceFairnessTest {
  private static final Bytes KEY = FloodedKeyspace.KEY;
  private static final String LIMITED = FloodedKeyspace.OTHER;

  @AutoClose private final FloodedKeyspace flooded = new FloodedKeyspace(1, EngineName.RAFT);
  private final SimulatedCluster cluster = flooded.cluster;
  private final World world = flooded.world;

  private <A> A call(Function<EtcdClient, A> requests) {
    return cluster.await(
        cluster.begin(cluster.server(1), client -> requests.apply(client.inKeyspace(LIMITED))));
  }

  private void update(KeyspaceOptions options) {
    var _ = call(client -> client.keyspaceAdmin().update(LIMITED, options));
    world.advance(Duration.ofSeconds(1));
  }

  @Test
  void a_flood_is_held_back_only_while_another_keyspace_is_active() {
    flooded.writeToBoth();
    long begun = cluster.server(1).nanoTime();
    assertThat(flooded.burst()).isLessThan(FloodedKeyspace.BURST / 10);
    assertThat(Duration.ofNanos(cluster.server(1).nanoTime() - begun))
        .as("the window grows for distant members")
        .isLessThan(FloodedKeyspace.ONE_WAY.multipliedBy(24));

    world.advance(Duration.ofSeconds(11));
    assertThat(flooded.burst()).isGreaterThanOrEqualTo(FloodedKeyspace.BURST);
    assertThat(flooded.burst()).isGreaterThanOrEqualTo(FloodedKeyspace.BURST);
  }

  @Test
  void an_operator_can_turn_the_windows_off() {
    try (var unfair = new FloodedKeyspace(1, EngineName.RAFT, "--quorate-keyspace-window=0")) {
      unfair.writeToBoth();

      assertThat(unfair.burst()).isGreaterThanOrEqualTo(FloodedKeyspace.BURST);
    }
  }

  @Test
  void each_replica_admits_the_limit_and_refused_writes_have_no_effect() {
    update(KeyspaceOptions.NONE.withRequestsPerSecond(5));
    for (int member = 1; member <= 3; member++) {
      EtcdClient client =
          cluster.client(ClientRoute.DIRECT, new NodeId(member)).inKeyspace(LIMITED);
      var puts = IntStream.range(0, 20).mapToObj(_ -> client.putAsync(KEY, KEY)).toList();
      assertThat(puts.stream().map(cluster::await))
          .filteredOn(Outcome.Failed.class::isInstance)
          .hasSize(15);
    }
    world.advance(Duration.ofSeconds(1));
    assertThat(
            call(client -> client.get(KEY, ReadLevel.LINEARIZABLE))
                .keyValues()
                .getFirst()
                .version())
        .isEqualTo(15);
  }

  @Test
  void a_keyspace_beyond_its_limit_keeps_its_leases_and_can_free_room() {
    EtcdClient holder = cluster.client(ClientRoute.DIRECT, new NodeId(1)).inKeyspace(LIMITED);
    Lease lease = cluster.await(holder.leaseAsync(Duration.ofSeconds(3)));
    update(KeyspaceOptions.NONE.withBytesPerSecond(10));
    var _ = cluster.await(holder.putAsync(KEY, Bytes.utf8("v".repeat(500)), lease)).orElseThrow();
    world.advance(Duration.ofSeconds(10));

    assertThat(cluster.await(holder.putAsync(KEY, KEY)))
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            failed -> assertThat(failed.failure().reason()).isEqualTo(Failure.Reason.OVERLOADED));
    CommitRequest commit =
        CommitRequest.newBuilder().addParts(Part.newBuilder().setKeyspace(LIMITED)).build();
    assertThatThrownBy(
            () -> cluster.await(holder.callAsync(TransactionsGrpc.getCommitMethod(), commit)))
        .hasMessageContaining("keyspace 'other' is limited to 10 bytes a second");
    var _ = call(EtcdClient::status);
    var _ = cluster.await(holder.inKeyspace("default").putAsync(KEY, KEY)).orElseThrow();
    assertThat(cluster.await(holder.deleteAsync(KEY)).orElseThrow().count()).isOne();

    update(KeyspaceOptions.NONE.withBytesPerSecond(0));
    var _ = cluster.await(holder.putAsync(KEY, KEY)).orElseThrow();
  }

  @Test
  void a_limit_that_would_not_be_applied_is_refused() {
    KeyspaceOptions options = KeyspaceOptions.NONE.withRequestsPerSecond(1);
    assertThatThrownBy(() -> call(client -> client.keyspaceAdmin().create("zookeeper", options)))
        .hasMessageContaining("cannot have a rate limit");
  }
}
