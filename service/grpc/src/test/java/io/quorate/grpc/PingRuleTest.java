package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PingRuleTest {
  @Test
  void three_pings_in_a_row_are_accepted_at_first_and_after_each_answer() {
    PingRule rule = new PingRule(Duration.ofHours(1), false);
    for (int answers = 0; answers < 3; answers++) {
      for (int ping = 0; ping < 3; ping++) {
        assertThat(rule.accepts(answers, true)).isTrue();
      }
    }
    assertThat(rule.accepts(2, true)).isFalse();
  }
}
