package io.quorate.server.members.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CatchUpTest {
  private static final long STEP = CatchUp.INTERVAL.toNanos();
  private final CatchUp catchUp = new CatchUp(0);

  @Test
  void a_server_that_has_caught_up_takes_clients_when_its_thread_is_free() {
    assertThat(catchUp.isOver(5 * STEP, false, 0)).isFalse();
    assertThat(catchUp.isOver(6 * STEP, false, 0)).isTrue();
  }

  @Test
  void a_server_that_stays_behind_takes_clients_at_last() {
    assertThat(firstPoll(poll -> catchUp.isOver(poll * STEP, true, 0)))
        .isEqualTo(CatchUp.WAIT_MAX.dividedBy(CatchUp.INTERVAL));
  }

  @Test
  void groups_without_a_leader_are_awaited_only_while_their_number_changes() {
    assertThat(firstPoll(poll -> catchUp.isOver(poll * STEP, false, Math.max(1, 31 - poll))))
        .isEqualTo(30 + CatchUp.LEADERLESS_POLLS);
  }

  private static long firstPoll(LongPredicate isOver) {
    return LongStream.range(1, 1000).filter(isOver).findFirst().orElseThrow();
  }
}
