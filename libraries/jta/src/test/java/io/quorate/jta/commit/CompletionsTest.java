package io.quorate.jta.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class CompletionsTest {
  @Test
  void the_wait_ends_with_its_time_or_with_the_last_commit() throws InterruptedException {
    Completions completions = new Completions();
    completions.begin();
    assertEquals(1, completions.await(Duration.ofMillis(1)));

    Thread.ofPlatform().start(completions::end);
    assertEquals(0, completions.await(Duration.ofHours(1)));
  }
}
