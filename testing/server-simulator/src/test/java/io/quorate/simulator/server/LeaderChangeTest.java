package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What a client of etcd sees of a change of the leader.
class LeaderChangeTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY);

  @Test
  void a_write_that_was_lost_with_the_leader_is_executed_once_by_the_next() {
    cluster.found();
    Machine leader = cluster.nodes().stream().filter(cluster::leads).findFirst().orElseThrow();
    Machine follower =
        cluster.nodes().stream().filter(node -> !cluster.leads(node)).findFirst().orElseThrow();
    SimulatedServer server = cluster.server(follower.id().value());
    cluster.cut(follower, leader);

    var put = cluster.begin(server, client -> client.put(Bytes.utf8("key"), Bytes.utf8("value")));
    cluster.world.advance(Duration.ofMillis(20));
    assertThat(put).isNotDone();
    cluster.kill(leader);

    assertThat(cluster.await(put).orElseThrow().revision())
        .isEqualTo(cluster.world.age().revision() + 1);
  }
}
