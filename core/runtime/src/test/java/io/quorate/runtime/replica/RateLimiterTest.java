package io.quorate.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
  @Test
  void an_event_is_due_again_after_the_interval() {
    RateLimiter telling = new RateLimiter(Duration.ofNanos(60));
    assertThat(telling.isDue(-5)).as("at first").isTrue();
    assertThat(telling.isDue(0)).isFalse();
    assertThat(telling.isDue(54)).isFalse();
    assertThat(telling.isDue(55)).isTrue();
    assertThat(telling.isDue(56)).isFalse();
  }
}
