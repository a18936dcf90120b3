package io.quorate.jta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Endpoint;
import io.quorate.testkit.QuorateServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderFirstTest {
  @Test
  void requests_go_to_the_leader() {
    try (QuorateServer cluster = QuorateServer.start(3)) {
      Endpoint leader = cluster.leader().endpoint();
      List<Endpoint> leaderLast = new ArrayList<>(cluster.endpoints());
      leaderLast.remove(leader);
      leaderLast.add(leader);

      assertThat(LeaderFirst.order(leaderLast)).startsWith(leader).hasSize(3);
    }
  }
}
