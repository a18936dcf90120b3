package io.quorate.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RenewalClockTest {
  private static final long SECOND = 1_000_000_000;

  private final RenewalClock clock = new RenewalClock(Duration.ofSeconds(30), 0);

  @Test
  void a_session_is_renewed_only_for_a_client_that_was_heard() {
    assertThat(clock.isDue(0, 20 * SECOND)).isFalse();
    assertThat(clock.isDue(21 * SECOND, 22 * SECOND)).isTrue();
    clock.renewed(21 * SECOND);
    assertThat(clock.isDue(21 * SECOND, 30 * SECOND)).isFalse();
  }

  @Test
  void a_client_that_was_silent_for_long_can_stay_if_its_session_is_renewed() {
    assertThat(clock.isDue(28 * SECOND, 28 * SECOND)).isTrue();
    assertThat(clock.isAtRisk(29 * SECOND)).isFalse();
    clock.renewed(28 * SECOND);
    assertThat(clock.isAtRisk(50 * SECOND)).isFalse();
  }

  @Test
  void a_client_must_leave_a_server_that_cannot_renew_its_session_before_this_ends() {
    assertThat(clock.isDue(10 * SECOND, 10 * SECOND)).isTrue();
    assertThat(clock.isDue(15 * SECOND, 15 * SECOND)).isTrue();
    assertThat(clock.isAtRisk(20 * SECOND)).isFalse();
    assertThat(clock.isAtRisk(21 * SECOND)).isTrue();
  }
}
