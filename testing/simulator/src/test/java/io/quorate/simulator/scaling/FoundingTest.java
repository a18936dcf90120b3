package io.quorate.simulator.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Groups that are founded on running nodes.
class FoundingTest {
  /// Some round trips and syncs. The shortest timer, the heartbeat's, takes 100 ms.
  private static final Duration AT_ONCE = Duration.ofMillis(20);

  /// Three connected nodes with group 0.
  private static SlowCluster running(EngineName engine) {
    SlowCluster cluster = new SlowCluster(engine, 1, 5, 5, 5);
    cluster.found(1, 1, 2, 3);
    cluster.connect();
    cluster.advance(Duration.ofSeconds(5));
    return cluster;
  }

  @ParameterizedTest
  @EnumSource
  void new_groups_have_leaders_at_once_and_on_all_nodes_alike(EngineName engine) {
    SlowCluster cluster = running(engine);
    List<Integer> groups = cluster.found(6, 1, 2, 3);
    assertThat(cluster.awaitLeaders(groups, AT_ONCE)).isPresent();
    assertThat(cluster.leaderships(groups))
        .isEqualTo(Map.of(new NodeId(1), 2, new NodeId(2), 2, new NodeId(3), 2));
  }

  /// Of the three groups, each node is the chosen founder of one.
  @ParameterizedTest
  @EnumSource
  void founders_that_host_the_group_later_miss_nothing(EngineName engine) {
    SlowCluster cluster = running(engine);
    List<Integer> groups = List.of(1, 2, 3);
    for (int node = 1; node <= 3; node++) {
      for (int group : groups) {
        cluster.host(node, group, 1, 2, 3);
      }
      cluster.advance(Duration.ofMillis(10));
    }
    assertThat(cluster.awaitLeaders(groups, AT_ONCE)).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void a_founder_that_is_down_is_not_chosen(EngineName engine) {
    SlowCluster cluster = running(engine);
    cluster.kill(2);
    cluster.advance(Duration.ofSeconds(1));
    assertThat(cluster.awaitLeaders(cluster.found(6, 1, 2, 3), AT_ONCE)).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void the_others_elect_a_leader_if_the_chosen_founder_is_silent(EngineName engine) {
    SlowCluster cluster = running(engine);
    cluster.isolate(2);
    assertThat(cluster.awaitLeaders(cluster.found(3, 1, 2, 3), Duration.ofSeconds(1))).isPresent();
  }
}
