package io.quorate.simulator.broadcast;

import static io.quorate.simulator.broadcast.BroadcastRule.LOCAL_PRIMARY_ORDER;
import static io.quorate.simulator.broadcast.BroadcastRule.PRIMARY_INTEGRITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.multipaxos.MultiPaxosProtocol;
import io.quorate.protocol.raft.RaftProtocol;
import io.quorate.protocol.scenario.Protocol;
import io.quorate.protocol.zab.ZabProtocol;
import io.quorate.simulator.broadcast.BroadcastSimulation.Focus;
import io.quorate.testsupport.Seeds;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// The guarantees in docs/internals/zab.md.
class BroadcastUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(60, 60, 3);

  /// Several messages, each with one value, are under way at the same time.
  private static final List<String> ONE_VALUE_A_MESSAGE = List.of("maxMessageBytes=1");

  @Test
  void zab_keeps_all_guarantees() {
    assertThat(brokenBy(ZabProtocol.INSTANCE, List.of())).isEmpty();
  }

  @Test
  void zab_keeps_all_guarantees_under_extreme_conditions() {
    Focus[] all = Focus.values();
    SEEDS.forEach(seed -> {
      Focus focus = all[Math.floorMod(seed, all.length)];
      BroadcastResult result =
          BroadcastSimulation.run(ZabProtocol.INSTANCE, List.of(), seed, focus);
      assertThat(result.broken()).as("%s", focus).isEmpty();
      assertThat(result.converged()).as("%s", focus).isTrue();
    });
  }

  @Test
  void a_new_leader_of_raft_may_broadcast_before_it_has_delivered_all_that_is_committed() {
    assertThat(brokenBy(RaftProtocol.INSTANCE, List.of())).containsExactly(PRIMARY_INTEGRITY);
  }

  @Test
  void multi_paxos_may_deliver_a_value_without_the_one_before_it() {
    assertThat(brokenBy(MultiPaxosProtocol.INSTANCE, ONE_VALUE_A_MESSAGE))
        .containsExactly(LOCAL_PRIMARY_ORDER, PRIMARY_INTEGRITY);
  }

  /// With this seed, the parts of a long promise are duplicated.
  @Test
  void copies_of_a_promise_do_not_multiply() {
    assertThat(
            BroadcastSimulation.run(MultiPaxosProtocol.INSTANCE, ONE_VALUE_A_MESSAGE, 760718172)
                .converged())
        .isTrue();
  }

  @Test
  void the_same_seed_gives_the_same_run() {
    assertThat(BroadcastSimulation.run(ZabProtocol.INSTANCE, List.of(), 7))
        .isEqualTo(BroadcastSimulation.run(ZabProtocol.INSTANCE, List.of(), 7));
  }

  private static Set<BroadcastRule> brokenBy(Protocol protocol, List<String> options) {
    Set<BroadcastRule> broken = new ConcurrentSkipListSet<>();
    AtomicLong primaries = new AtomicLong();
    long runs =
        SEEDS.forEach(seed -> {
          BroadcastResult result = BroadcastSimulation.run(protocol, options, seed);
          assertThat(result.converged()).as("all deliver the same in the end").isTrue();
          broken.addAll(result.broken());
          primaries.addAndGet(result.primaries());
        });
    assertThat(primaries.get()).as("primaries").isGreaterThan(2 * runs);
    return broken;
  }
}
