package io.quorate.server.call.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class UserSnapshotsTest {
  private static final long START = Long.MAX_VALUE - 5; // overflows soon

  private final UserSnapshots snapshots = new UserSnapshots();

  private boolean isDue(long changedAt, long savedAt, Duration time) {
    return snapshots.isDue(changedAt, savedAt, START + time.toNanos());
  }

  @Test
  void nothing_is_requested_without_a_change_that_the_snapshot_lacks() {
    assertThat(isDue(0, 0, Duration.ZERO)).isFalse();
    assertThat(isDue(7, 7, Duration.ZERO)).isFalse();
    assertThat(isDue(8, 7, Duration.ZERO)).isTrue();
  }

  @Test
  void many_changes_in_a_row_share_snapshots() {
    int requests = 0;
    for (int i = 1; i <= 1000; i++) {
      if (isDue(i, 0, Duration.ofMillis(i))) {
        requests++;
      }
    }
    assertThat(requests).isEqualTo(4);
    assertThat(isDue(1000, 751, Duration.ofMillis(1001))).as("the last changes").isTrue();
  }

  @Test
  void a_snapshot_that_fails_is_requested_again_after_a_while() {
    assertThat(isDue(1, 0, Duration.ZERO)).isTrue();
    assertThat(isDue(1, 0, UserSnapshots.TIMEOUT.minusNanos(1))).isFalse();
    assertThat(isDue(1, 0, UserSnapshots.TIMEOUT)).isTrue();
  }
}
