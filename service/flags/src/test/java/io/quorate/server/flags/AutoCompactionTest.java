package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AutoCompactionTest {
  @ParameterizedTest
  @CsvSource({"1,PT1H", "24,PT24H", "1h,PT1H", "30m,PT30M", "1h30m,PT1H30M"})
  void a_period_is_a_duration_or_a_number_of_hours(String text, Duration period) {
    assertThat(AutoCompaction.of("periodic", text)).isEqualTo(new AutoCompaction.Periodic(period));
  }

  @Test
  void zero_keeps_everything() {
    for (String mode : new String[] {"periodic", "revision"}) {
      assertThat(AutoCompaction.of(mode, "0")).isEqualTo(new AutoCompaction.Off());
    }
    assertThat(AutoCompaction.of("periodic", "0s")).isEqualTo(new AutoCompaction.Off());
  }

  @Test
  void revisions_are_a_number() {
    assertThat(AutoCompaction.of("revision", "1000")).isEqualTo(new AutoCompaction.Revisions(1000));
  }

  @ParameterizedTest
  @CsvSource({"revision,1h", "revision,-5", "periodic,soon", "periodic,-1h", "periodic,''"})
  void other_texts_are_refused(String mode, String text) {
    assertThatThrownBy(() -> AutoCompaction.of(mode, text))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("--auto-compaction-retention");
  }
}
