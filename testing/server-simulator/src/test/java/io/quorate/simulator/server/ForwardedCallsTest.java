package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import io.quorate.workloads.testbed.Wiretap;
import java.time.Duration;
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
