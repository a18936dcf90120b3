package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.runtime.Group;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecoveryChecksTest {
  @Test
  void the_comparison_of_replicas_lets_a_server_repair_the_damage_that_it_finds() {
    try (ServersWithFiles cluster = new ServersWithFiles(EngineName.RAFT, 2)) {
      cluster.fill("default");
      cluster.damageValueAt(1);
      SimulatedServer server = cluster.server(1);
      Group<?, ?> group = server.core().groups().getFirst();

      assertThat(RecoveryChecks.state(cluster, server, group)).isEmpty();
      cluster.world.advance(Duration.ofSeconds(2));

      assertThat(server.life().hasExited()).isFalse();
      assertThat(RecoveryChecks.state(cluster, server, group)).isPresent();
    }
  }
}
