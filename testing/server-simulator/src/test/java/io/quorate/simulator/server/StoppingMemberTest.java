package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoppingMemberTest {
  private static final NodeId STOPPING = new NodeId(3);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY);

  @Test
  void the_balancer_returns_no_leadership_to_a_member_that_has_announced_its_stop() {
    cluster.found();
    for (String name : List.of("a", "b", "c", "d", "e", "f")) {
      cluster.await(cluster.begin(cluster.server(1), client -> client.createKeyspace(name)));
    }
    cluster.world.advance(Duration.ofSeconds(30));
    assertThat(ledGroups()).isNotEmpty();

    cluster.server(STOPPING.value()).core().announceStop();
    ledGroups().forEach(group -> group.transferLeadership(new NodeId(1)));
    cluster.world.advance(Duration.ofSeconds(5));
    assertThat(ledGroups()).isEmpty();

    cluster.world.await(
        "a member that runs on leads again", Duration.ofSeconds(30), () -> !ledGroups().isEmpty());
  }

  private List<Group<?, ?>> ledGroups() {
    return cluster.server(STOPPING.value()).core().groups().stream()
        .filter(group -> group.status().engine().leads())
        .toList();
  }
}
