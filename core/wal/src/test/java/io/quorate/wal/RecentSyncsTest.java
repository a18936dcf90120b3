package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentSyncsTest {
  private final RecentSyncs syncs = new RecentSyncs();

  @Test
  void a_busy_log_with_quick_syncs_does_not_explain_a_long_wait() {
    for (int time = 0; time < 5000; time++) {
      syncs.begin(time);
      syncs.end(time + 1);
    }
    assertThat(syncs.nanosBetween(0, 5000)).isEqualTo(2);
  }

  @Test
  void a_sync_counts_as_far_as_it_is_within_the_period_even_if_it_is_unfinished() {
    syncs.begin(100);
    syncs.end(200);
    syncs.begin(300);
    assertThat(syncs.nanosBetween(150, 320)).isEqualTo(70);
    assertThat(syncs.nanosBetween(210, 290)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1000, Long.MAX_VALUE - 180})
  void the_clock_may_be_negative_or_wrap(long origin) {
    syncs.begin(origin + 100);
    syncs.end(origin + 200);
    syncs.begin(origin + 300);
    assertThat(syncs.nanosBetween(origin + 150, origin + 320)).isEqualTo(70);
  }
}
