package io.quorate.server.keyspace.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.flags.AutoCompaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AutoCompactorTest {
  /// Each minute has a hundred revisions: revision 100 after the first minute.
  private static List<String> compactions(AutoCompaction rule, int minutes) {
    AutoCompactor compactor = new AutoCompactor(rule, 0);
    List<String> compactions = new ArrayList<>();
    for (int minute = 1; minute <= minutes; minute++) {
      int now = minute;
      compactor
          .due(Duration.ofMinutes(minute).toNanos(), minute * 100L)
          .ifPresent(revision -> compactions.add("%d min: %d".formatted(now, revision)));
    }
    return compactions;
  }

  @Test
  void a_period_is_kept_and_compactions_follow_at_the_same_interval() {
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofMinutes(10)), 40))
        .containsExactly("11 min: 100", "21 min: 1100", "31 min: 2100");
  }

  @Test
  void a_long_period_is_compacted_every_hour() {
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofHours(3)), 320))
        .containsExactly("186 min: 600", "246 min: 6600", "306 min: 12600");
  }

  @Test
  void the_last_revisions_are_kept() {
    assertThat(compactions(new AutoCompaction.Revisions(1200), 20))
        .containsExactly("15 min: 300", "20 min: 800");
  }

  @Test
  void nothing_is_compacted_without_a_rule() {
    assertThat(compactions(new AutoCompaction.Off(), 300)).isEmpty();
  }
}
