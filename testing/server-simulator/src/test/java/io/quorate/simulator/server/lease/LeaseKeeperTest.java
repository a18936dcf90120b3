package io.quorate.simulator.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How leases end on simulated members.
class LeaseKeeperTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void a_lease_ends_soon_after_its_time() {
    LeaseWorld world = new LeaseWorld(1);
    for (int lease = 1; lease <= 20; lease++) {
      world.grant(0, lease, 5 + lease % 3);
    }
    world.run(Duration.ofSeconds(20));
    assertThat(world.ended).hasSize(20);
    assertThat(world.ended.keySet())
        .allSatisfy(lease -> assertThat(world.late(lease)).isBetween(Duration.ZERO, SECOND));
  }

  @Test
  void a_renewed_lease_lives_and_ends_when_it_is_not_renewed_any_more() {
    LeaseWorld world = new LeaseWorld(2);
    world.grant(0, 1, 3);
    for (int i = 0; i < 30; i++) {
      world.run(SECOND);
      world.renew(i % 3, 1);
    }
    assertThat(world.ended).isEmpty();
    world.run(Duration.ofSeconds(5));
    assertThat(world.late(1)).isBetween(Duration.ZERO, SECOND);
  }

  /// The first question of the new process meets the answer to the first one of the old process.
  @Test
  void an_answer_from_before_a_restart_is_not_taken_for_another_one() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 20);
      world.grant(0, 2, 2);
      world.run(SECOND);
      world.members.get(1).restart();
      world.run(SECOND.dividedBy(2));
      world.renew(1, 1);
      world.members.get(1).restart();
      world.run(Duration.ofMillis(10));
      world.renew(1, 2);
      world.run(Duration.ofSeconds(30));
      assertThat(world.brokenRule()).as("seed %d:\n%s", seed, world).isEmpty();
    }
  }

  /// Before the first lease, nobody has taken over the leases. A message takes up to 30 ms.
  @Test
  void the_first_renewal_does_not_wait_long_for_a_leader() {
    for (int seed = 0; seed < 100; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 5);
      world.run(Duration.ofMillis(100));
      long promised = world.promised.getOrDefault(1L, 0L);
      world.renew(seed % 3, 1);
      int millis = 0;
      while (world.promised.getOrDefault(1L, 0L) == promised) {
        world.run(Duration.ofMillis(10));
        millis += 10;
      }
      assertThat(millis).as("seed %d:\n%s", seed, world).isLessThan(400);
    }
  }

  /// The renewal of lease 1 needs a moment, since messages are lost. That of lease 2 waits for it.
  @Test
  void a_lease_does_not_end_while_its_renewal_waits() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 2);
      world.grant(0, 2, 2);
      world.run(Duration.ofMillis(1950));
      world.cutOff(0, true);
      world.renew(0, 1);
      world.renew(0, 2);
      world.run(Duration.ofMillis(300));
      world.cutOff(0, false);
      world.run(SECOND);
      assertThat(world.ended).as("seed %d:\n%s", seed, world).isEmpty();
    }
  }

  /// The others acknowledge their removal, and are shut down before they answer a round.
  @Test
  void the_last_member_renews_leases_although_a_round_has_waited_for_removed_ones() {
    LeaseWorld world = new LeaseWorld(1);
    world.grant(0, 1, 20);
    world.run(SECOND);
    world.losesNotices = true;
    world.run(SECOND);
    world.change(List.of(0), List.of());
    world.run(SECOND);
    assertThat(world.members.getFirst().status().configuration().members()).hasSize(1);
    long promised = world.promised.getOrDefault(1L, 0L);

    world.renew(0, 1);
    world.run(SECOND);

    assertThat(world.promised.get(1L)).isGreaterThan(promised);
  }

  @Test
  void a_new_leader_does_not_prolong_leases() {
    LeaseWorld world = new LeaseWorld(3);
    world.grant(0, 1, 20);
    world.grant(0, 2, 20);
    world.run(Duration.ofSeconds(10));
    world.renew(1, 2);
    world.run(SECOND);
    world.cutOff(0, true);
    world.run(Duration.ofSeconds(30));
    assertThat(world.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
    assertThat(world.late(2)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
  }

  @Test
  void a_restart_of_one_member_after_another_does_not_prolong_leases() {
    LeaseWorld world = new LeaseWorld(6);
    world.grant(0, 1, 30);
    world.run(SECOND);
    for (LeaseWorld.Member member : world.members) {
      world.run(Duration.ofSeconds(5));
      member.restart();
    }
    world.run(Duration.ofSeconds(30));
    assertThat(world.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(6));
  }

  @Test
  void after_a_restart_of_all_members_leases_live_as_if_they_were_renewed() {
    LeaseWorld world = new LeaseWorld(4);
    world.grant(0, 1, 20);
    world.run(Duration.ofSeconds(10));
    world.members.forEach(LeaseWorld.Member::restart);
    world.run(Duration.ofSeconds(40));
    assertThat(world.late(1)).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(15));
  }

  @Test
  void a_pause_of_all_members_ends_no_lease() {
    LeaseWorld world = new LeaseWorld(5);
    world.grant(0, 1, 5);
    world.run(SECOND);
    List.of(0, 1, 2).forEach(member -> world.pause(member, Duration.ofSeconds(10)));
    world.run(Duration.ofSeconds(11));
    assertThat(world.ended).isEmpty();
    world.renew(0, 1);
    world.run(Duration.ofSeconds(4));
    assertThat(world.ended).isEmpty();
  }

  @Test
  void leases_that_have_ended_take_no_memory() {
    LeaseWorld world = new LeaseWorld(8);
    for (int lease = 1; lease <= 3000; lease++) {
      world.grant(0, lease, 1);
      if (lease % 300 == 0) {
        world.run(Duration.ofSeconds(3));
      }
    }
    assertThat(world.ended).hasSize(3000);
    world.grant(0, 3001, 100);
    world.longest = 0;
    world.lead(1);
    world.run(Duration.ofSeconds(3));
    assertThat(world.longest).isBetween(10, 5000);
  }

  @Test
  void members_exchange_more_leases_than_fit_into_a_message() {
    LeaseWorld world = new LeaseWorld(11);
    for (int lease = 1; lease <= 21_000; lease++) {
      world.grant(0, lease, 20);
    }
    world.run(Duration.ofSeconds(10));
    world.members.get(2).restart();
    world.run(Duration.ofSeconds(2));
    world.cutOff(0, true);
    world.run(Duration.ofSeconds(7));
    assertThat(world.ended).isEmpty();
    world.run(Duration.ofSeconds(5));
    assertThat(world.ended).isNotEmpty();
  }

  /// Member 0 does not lead at the moment when its takeover is executed.
  @Test
  void a_short_loss_of_the_leadership_does_not_stop_the_leases() {
    for (int seed = 0; seed < 20; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 2);
      while (!world.story.getLast().contains("TakeOverLeases")) {
        world.run(Duration.ofMillis(1));
      }
      world.lead(1);
      world.lead(0);
      world.run(Duration.ofSeconds(20));
      assertThat(world.ended).as("seed %d", seed).containsKey(1L);
    }
  }

  @Test
  void a_leader_without_a_quorum_does_not_get_slow() {
    LeaseWorld world = new LeaseWorld(9);
    world.grant(0, 1, 100);
    world.run(SECOND);
    world.cutOff(0, true);
    long begun = System.nanoTime();
    for (int i = 0; i < 20_000; i++) {
      world.renew(0, 1);
    }
    world.run(SECOND);
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
  }

  /// Member 0 was paused. It does not know that member 1 leads, nor that there is a lease 2. Member
  /// 2 hears both.
  @Test
  void a_deposed_leader_tells_nobody_that_a_lease_has_ended() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 5);
      world.run(SECOND);
      world.cut(0, 1, true);
      world.pause(0, Duration.ofSeconds(10));
      world.lead(1);
      world.grant(1, 2, 5);
      while (!world.promised.containsKey(2L)) {
        world.run(Duration.ofMillis(1));
      }
      world.pause(0, Duration.ZERO);
      world.renew(0, 2);
      world.run(Duration.ofSeconds(20));
      assertThat(world.brokenRule()).as("seed %d:\n%s", seed, world).isEmpty();
    }
  }

  @Test
  void a_client_gets_an_error_if_no_leader_answers() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseWorld world = new LeaseWorld(seed);
      world.grant(0, 1, 100);
      world.run(SECOND);
      world.cutOff(2, true);
      world.renew(2, 1);
      world.run(Duration.ofSeconds(6));
      assertThat(world.givenUp).as("seed %d", seed).isEqualTo(1);
    }
  }

  /// Members 0 and 1 are a quorum when they store a renewal, but not any more when there are five
  /// voters.
  @Test
  void new_voters_know_the_renewals_from_before() {
    LeaseWorld world = new LeaseWorld(7, 5, EngineName.RAFT);
    world.grant(0, 1, 20);
    world.run(Duration.ofSeconds(5));
    world.cutOff(2, true);
    world.renew(0, 1);
    world.run(SECOND);
    world.cutOff(2, false);
    world.change(List.of(0, 1, 2), List.of(3, 4));
    world.run(SECOND);
    world.change(List.of(0, 1, 2, 3, 4), List.of());
    world.run(Duration.ofSeconds(2));
    world.cutOff(0, true);
    world.cutOff(1, true);
    world.run(Duration.ofSeconds(30));
    assertThat(world.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @EnumSource
  void no_lease_ends_early_or_lives_for_ever(EngineName engine) {
    LongAdder ended = new LongAdder();
    LongAdder renewed = new LongAdder();
    long runs =
        Seeds.of(10, 50, 5)
            .forEach(seed -> {
              LeaseWorld world = new RandomLeases(seed, engine).run();
              assertThat(world.brokenRule()).as("%s", world).isEmpty();
              ended.add(world.ended.size());
              renewed.add(world.renewals);
            });
    assertThat(ended.sum()).as("leases that have ended").isGreaterThan(5 * runs);
    assertThat(renewed.sum()).as("confirmed renewals").isGreaterThan(5 * runs);
  }
}
