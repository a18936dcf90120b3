package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MarkingTriggerTest {
  @ParameterizedTest
  @CsvSource({"8, 14", "40, 60", "80, 104", "120, 150", "480, 600", "900, 925"})
  void garbage_is_bounded_by_the_live_data_and_by_the_free_heap(long live, long threshold) {
    MarkingTrigger trigger = new MarkingTrigger(1000L << 20);
    assertThat(trigger.observe((live + 50) << 20)).isTrue();

    assertThat(trigger.observe(live << 20)).isFalse();
    assertThat(trigger.observe(threshold << 20)).isFalse();
    assertThat(trigger.observe((threshold + 1) << 20)).isTrue();
    assertThat(trigger.observe((threshold + 2) << 20)).as("the marking has just begun").isFalse();
  }
}
