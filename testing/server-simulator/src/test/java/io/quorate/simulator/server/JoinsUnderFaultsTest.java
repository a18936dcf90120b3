package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.simulator.server.AutoCluster.Host;
import io.quorate.testsupport.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JoinsUnderFaultsTest {
  @ParameterizedTest
  @EnumSource
  void servers_found_one_cluster_whatever_disks_they_lose(EngineName engine) {
    var _ = Seeds.of(5, 50, 10).forEach(seed -> RandomJoins.simulateFounding(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void servers_replace_themselves_and_lose_no_write(EngineName engine) {
    LongAdder writes = new LongAdder();
    var _ = Seeds.of(1, 6, 20).forEach(seed -> writes.add(RandomJoins.simulate(seed, engine)));
    assertThat(writes.sum()).isPositive();
  }

  @Test
  void five_founders_keep_their_votes_while_the_last_one_starts() {
    try (AutoCluster cluster = new AutoCluster(1, 5, EngineName.RAFT)) {
      List<Host> hosts =
          IntStream.rangeClosed(1, 5).mapToObj(each -> cluster.add(each, true)).toList();
      hosts.forEach(Host::start);
      Host last = hosts.getLast();
      cluster.world.await("ServersFound", Duration.ofSeconds(10), () -> last.log().isPresent());
      last.kill();

      cluster.world.advance(Duration.ofSeconds(8));
      ClusterState state = hosts.getFirst().server().orElseThrow().core().clusterState();
      assertThat(state.members()).filteredOn(Member::hasStarted).hasSize(4);
      assertThat(state.placementSettings().voters()).as("the chosen voters").isEmpty();

      cluster.world.advance(Duration.ofSeconds(10));
      assertThat(state.placementSettings().voters()).hasSize(3);
    }
  }

  /// In this run, a member is replaced while an added one, which lacks the member list, leads a
  /// group.
  @Test
  void a_new_member_that_leads_a_group_gets_the_member_list() {
    assertThat(RandomJoins.simulate(902665075, EngineName.RAFT)).isPositive();
  }
}
