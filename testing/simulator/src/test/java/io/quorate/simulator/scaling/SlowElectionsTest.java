package io.quorate.simulator.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The elections of many groups on the same nodes.
class SlowElectionsTest {
  @ParameterizedTest
  @EnumSource
  void elections_come_to_rest_although_their_work_exceeds_the_timeout(EngineName engine) {
    SlowElections.run(engine, 1, 300, 1000);
  }

  @ParameterizedTest
  @EnumSource
  void elections_come_to_rest_beside_a_fast_node(EngineName engine) {
    SlowCluster cluster = new SlowCluster(engine, 1, 100, 500, 500);
    List<Integer> groups = cluster.found(300, 1, 2, 3);
    cluster.connect();
    assertThat(cluster.awaitLeaders(groups, Duration.ofSeconds(30))).isPresent();
    assertThat(cluster.leadersElected()).isLessThan(2L * groups.size());
  }

  @ParameterizedTest
  @EnumSource
  void slow_nodes_share_the_leaderships(EngineName engine) {
    SlowCluster cluster = new SlowCluster(engine, 1, 500, 500, 500);
    List<Integer> groups = cluster.found(300, 1, 2, 3);
    cluster.connect();
    assertThat(cluster.awaitLeaders(groups, Duration.ofSeconds(30))).isPresent();
    assertThat(cluster.leaderships(groups).values()).hasSize(3).allMatch(count -> count > 60);
  }

  @ParameterizedTest
  @EnumSource
  void groups_without_a_quorum_do_not_delay_the_others(EngineName engine) {
    SlowCluster cluster = new SlowCluster(engine, 1, 5, 5, 5, 5);
    cluster.isolate(3);
    cluster.isolate(4);
    cluster.found(200, 1, 3, 4);
    cluster.found(1, 1, 2);
    cluster.connect();
    cluster.advance(Duration.ofMillis(1500));
    assertThat(cluster.awaitLeaders(cluster.found(2, 1, 2), Duration.ofMillis(20))).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void the_first_groups_of_the_nodes_do_not_wait_for_the_others(EngineName engine) {
    SlowCluster cluster = new SlowCluster(engine, 1, 1000, 1000, 1000);
    List<Integer> groups = cluster.found(1000, 1, 2, 3);
    cluster.connect();
    assertThat(cluster.awaitLeaders(groups.subList(0, 3), Duration.ofSeconds(30))).isPresent();
    assertThat(cluster.leadersElected()).isLessThan(groups.size() / 3);
  }
}
