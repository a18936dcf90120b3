package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void five_founders_keep_their_votes_while_the_last_one_starts(boolean hasDefaultReplicas) {
    LateFounder.simulate(1, EngineName.RAFT, hasDefaultReplicas);
  }

  @ParameterizedTest
  @EnumSource
  void a_keyspace_is_repaired_after_two_of_its_members_were_replaced(EngineName engine) {
    var _ = Seeds.of(1, 2, 3).forEach(seed -> TwoLostDisks.simulate(seed, engine));
  }

  /// In this run, a member is replaced while an added one, which lacks the member list, leads a
  /// group.
  @Test
  void a_new_member_that_leads_a_group_gets_the_member_list() {
    assertThat(RandomJoins.simulate(902665075, EngineName.RAFT)).isPositive();
  }
}
