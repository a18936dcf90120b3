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
    LeaseGroup group = new LeaseGroup(1);
    for (int lease = 1; lease <= 20; lease++) {
      group.grant(0, lease, 5 + lease % 3);
    }
    group.run(Duration.ofSeconds(20));
    assertThat(group.rules.ended).hasSize(20);
    assertThat(group.rules.ended.keySet())
        .allSatisfy(lease -> assertThat(group.rules.late(lease)).isBetween(Duration.ZERO, SECOND));
  }

  @Test
  void a_renewed_lease_lives_and_ends_when_it_is_not_renewed_any_more() {
    LeaseGroup group = new LeaseGroup(2);
    group.grant(0, 1, 3);
    for (int i = 0; i < 30; i++) {
      group.run(SECOND);
      group.renew(i % 3, 1);
    }
    assertThat(group.rules.ended).isEmpty();
    group.run(Duration.ofSeconds(5));
    assertThat(group.rules.late(1)).isBetween(Duration.ZERO, SECOND);
  }

  /// The first question of the new process meets the answer to the first one of the old process.
  @Test
  void an_answer_from_before_a_restart_is_not_taken_for_another_one() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 20);
      group.grant(0, 2, 2);
      group.run(SECOND);
      group.restart(1);
      group.run(SECOND.dividedBy(2));
      group.renew(1, 1);
      group.run(Duration.ofMillis(1));
      group.restart(1);
      group.run(Duration.ofMillis(10));
      group.renew(1, 2);
      group.run(Duration.ofSeconds(30));
      assertThat(group.rules.brokenRule()).as("seed %d:\n%s", seed, group).isEmpty();
    }
  }

  /// Before the first lease, nobody has taken over the leases. A message takes up to 30 ms.
  @Test
  void the_first_renewal_does_not_wait_long_for_a_leader() {
    for (int seed = 0; seed < 100; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 5);
      group.run(Duration.ofMillis(100));
      long promised = group.rules.promised.getOrDefault(1L, 0L);
      group.renew(seed % 3, 1);
      int millis = 0;
      while (group.rules.promised.getOrDefault(1L, 0L) == promised) {
        group.run(Duration.ofMillis(10));
        millis += 10;
      }
      assertThat(millis).as("seed %d:\n%s", seed, group).isLessThan(400);
    }
  }

  /// The renewal of lease 1 needs a moment, since messages are lost. That of lease 2 waits for it.
  @Test
  void a_lease_does_not_end_while_its_renewal_waits() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 2);
      group.grant(0, 2, 2);
      group.run(Duration.ofMillis(1950));
      group.cutOff(0, true);
      group.renew(0, 1);
      group.renew(0, 2);
      group.run(Duration.ofMillis(300));
      group.cutOff(0, false);
      group.run(SECOND);
      assertThat(group.rules.ended).as("seed %d:\n%s", seed, group).isEmpty();
    }
  }

  /// The others acknowledge their removal, and are shut down before they answer a round.
  @Test
  void the_last_member_renews_leases_although_a_round_has_waited_for_removed_ones() {
    LeaseGroup group = new LeaseGroup(1);
    group.grant(0, 1, 20);
    group.run(SECOND);
    group.losesNotices = _ -> true;
    group.run(SECOND);
    group.change(List.of(0), List.of());
    group.run(SECOND);
    assertThat(group.status(0).configuration().members()).hasSize(1);
    long promised = group.rules.promised.getOrDefault(1L, 0L);

    group.renew(0, 1);
    group.run(SECOND);

    assertThat(group.rules.promised.get(1L)).isGreaterThan(promised);
  }

  @Test
  void a_new_leader_does_not_prolong_leases() {
    LeaseGroup group = new LeaseGroup(3);
    group.grant(0, 1, 20);
    group.grant(0, 2, 20);
    group.run(Duration.ofSeconds(10));
    group.renew(1, 2);
    group.run(SECOND);
    group.cutOff(0, true);
    group.run(Duration.ofSeconds(30));
    assertThat(group.rules.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
    assertThat(group.rules.late(2)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
  }

  @Test
  void a_restart_of_one_member_after_another_does_not_prolong_leases() {
    LeaseGroup group = new LeaseGroup(6);
    group.grant(0, 1, 30);
    group.run(SECOND);
    for (int member = 0; member < 3; member++) {
      group.run(Duration.ofSeconds(5));
      group.restart(member);
    }
    group.run(Duration.ofSeconds(30));
    assertThat(group.rules.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(6));
  }

  @Test
  void after_a_restart_of_all_members_leases_live_as_if_they_were_renewed() {
    LeaseGroup group = new LeaseGroup(4);
    group.grant(0, 1, 20);
    group.run(Duration.ofSeconds(10));
    List.of(0, 1, 2).forEach(group::restart);
    group.run(Duration.ofSeconds(40));
    assertThat(group.rules.late(1)).isBetween(Duration.ofSeconds(9), Duration.ofSeconds(15));
  }

  @Test
  void a_pause_of_all_members_ends_no_lease() {
    LeaseGroup group = new LeaseGroup(5);
    group.grant(0, 1, 5);
    group.run(SECOND);
    List.of(0, 1, 2).forEach(member -> group.pause(member, Duration.ofSeconds(10)));
    group.run(Duration.ofSeconds(11));
    assertThat(group.rules.ended).isEmpty();
    group.renew(0, 1);
    group.run(Duration.ofSeconds(4));
    assertThat(group.rules.ended).isEmpty();
  }

  @Test
  void leases_that_have_ended_take_no_memory() {
    LeaseGroup group = new LeaseGroup(8);
    for (int lease = 1; lease <= 3000; lease++) {
      group.grant(0, lease, 1);
      if (lease % 300 == 0) {
        group.run(Duration.ofSeconds(3));
      }
    }
    assertThat(group.rules.ended).hasSize(3000);
    group.grant(0, 3001, 100);
    group.longestNoticeBytes = 0;
    group.lead(1);
    group.run(Duration.ofSeconds(3));
    assertThat(group.longestNoticeBytes).isBetween(10, 5000);
  }

  @Test
  void members_exchange_more_leases_than_fit_into_a_message() {
    LeaseGroup group = new LeaseGroup(11);
    for (int lease = 1; lease <= 21_000; lease++) {
      group.grant(0, lease, 20);
    }
    group.run(Duration.ofSeconds(10));
    group.restart(2);
    group.run(Duration.ofSeconds(2));
    group.cutOff(0, true);
    group.run(Duration.ofSeconds(7));
    assertThat(group.rules.ended).isEmpty();
    group.run(Duration.ofSeconds(5));
    assertThat(group.rules.ended).isNotEmpty();
  }

  /// Member 0 does not lead at the moment when its takeover is executed.
  @Test
  void a_short_loss_of_the_leadership_does_not_stop_the_leases() {
    for (int seed = 0; seed < 20; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 2);
      while (group.rules.takeovers == 0) {
        group.run(Duration.ofMillis(1));
      }
      group.lead(1);
      group.lead(0);
      group.run(Duration.ofSeconds(20));
      assertThat(group.rules.ended).as("seed %d", seed).containsKey(1L);
    }
  }

  @Test
  void a_leader_without_a_quorum_does_not_get_slow() {
    LeaseGroup group = new LeaseGroup(9);
    group.grant(0, 1, 100);
    group.run(SECOND);
    group.cutOff(0, true);
    long begun = System.nanoTime();
    for (int i = 0; i < 20_000; i++) {
      group.renew(0, 1);
    }
    group.run(SECOND);
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
  }

  /// Member 0 was paused. It does not know that member 1 leads, nor that there is a lease 2. Member
  /// 2 hears both.
  @Test
  void a_deposed_leader_tells_nobody_that_a_lease_has_ended() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 5);
      group.run(SECOND);
      group.cut(0, 1, true);
      group.pause(0, Duration.ofSeconds(10));
      group.lead(1);
      group.grant(1, 2, 5);
      while (!group.rules.promised.containsKey(2L)) {
        group.run(Duration.ofMillis(1));
      }
      group.machine(0).pace().endPause();
      group.renew(0, 2);
      group.run(Duration.ofSeconds(20));
      assertThat(group.rules.brokenRule()).as("seed %d:\n%s", seed, group).isEmpty();
    }
  }

  @Test
  void a_client_gets_an_error_if_no_leader_answers() {
    for (int seed = 0; seed < 5; seed++) {
      LeaseGroup group = new LeaseGroup(seed);
      group.grant(0, 1, 100);
      group.run(SECOND);
      group.cutOff(2, true);
      group.renew(2, 1);
      group.run(Duration.ofSeconds(6));
      assertThat(group.rules.unansweredRenewals).as("seed %d", seed).isEqualTo(1);
    }
  }

  /// Members 0 and 1 are a quorum when they store a renewal, but not any more when there are five
  /// voters.
  @Test
  void new_voters_know_the_renewals_from_before() {
    LeaseGroup group = new LeaseGroup(7, 5, EngineName.RAFT);
    group.grant(0, 1, 20);
    group.run(Duration.ofSeconds(5));
    group.cutOff(2, true);
    group.renew(0, 1);
    group.run(SECOND);
    group.cutOff(2, false);
    group.change(List.of(0, 1, 2), List.of(3, 4));
    group.run(SECOND);
    group.change(List.of(0, 1, 2, 3, 4), List.of());
    group.run(Duration.ofSeconds(2));
    group.cutOff(0, true);
    group.cutOff(1, true);
    group.run(Duration.ofSeconds(30));
    assertThat(group.rules.late(1)).isBetween(Duration.ZERO, Duration.ofSeconds(3));
  }

  @ParameterizedTest
  @EnumSource
  void no_lease_ends_early_or_lives_for_ever(EngineName engine) {
    LongAdder ended = new LongAdder();
    LongAdder renewed = new LongAdder();
    long runs =
        Seeds.of(3, 50, 5)
            .forEach(seed -> {
              LeaseGroup group = new RandomLeases(seed, engine).run();
              assertThat(group.rules.brokenRule()).as("%s", group).isEmpty();
              ended.add(group.rules.ended.size());
              renewed.add(group.rules.confirmedRenewals);
            });
    assertThat(ended.sum()).as("leases that have ended").isGreaterThan(5 * runs);
    assertThat(renewed.sum()).as("confirmed renewals").isGreaterThan(5 * runs);
  }
}
