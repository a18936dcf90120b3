package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

    List<Reply<Long>> ends = new ArrayList<>();
    server.execute(
        () -> server.services().call(Request.put("key", "value"), new Metadata(), ends::add));
    cluster.world.advance(Duration.ofMillis(20));
    assertThat(ends).isEmpty();
    cluster.kill(leader);

    cluster.world.await("an answer", Duration.ofSeconds(30), () -> !ends.isEmpty());
    assertThat(ends).singleElement().extracting(Reply::status).isEqualTo(Status.OK);
    assertThat(ends.getFirst().answer()).as("the revision").contains(2L);
  }
}
