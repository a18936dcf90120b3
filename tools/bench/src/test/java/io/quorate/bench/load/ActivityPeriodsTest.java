package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ActivityPeriodsTest {
  private final ActivityPeriods episodes = new ActivityPeriods(0);

  @Test
  void nothing_is_active_before_the_first_period() {
    assertThat(episodes.activeSince(0)).isFalse();
    episodes.setActive(false, 10);
    assertThat(episodes.activeSince(5)).isFalse();
  }

  @Test
  void a_time_before_the_end_of_a_period_belongs_to_it() {
    episodes.setActive(true, 10);
    assertThat(episodes.activeSince(15)).isTrue();
    episodes.setActive(true, 20);
    episodes.setActive(false, 30);
    episodes.setActive(false, 40);

    assertThat(episodes.activeSince(29)).isTrue();
    assertThat(episodes.activeSince(5)).isTrue();
    assertThat(episodes.activeSince(30)).isFalse();
  }
}
