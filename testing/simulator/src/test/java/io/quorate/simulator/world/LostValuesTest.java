package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LostValuesTest {
  @Test
  void all_replicas_go_on_alike_when_the_last_copy_of_a_value_is_destroyed() {
    AtomicLong losses = new AtomicLong();
    Seeds.of(2, 12, 10)
        .forEach(seed -> {
          LostValues.Result result = LostValues.run(seed);
          assertThat(result.failure()).as(() -> String.join("\n", result.trace())).isEmpty();
          losses.addAndGet(result.losses());
        });
    assertThat(losses.get()).as("comparisons with lost values").isPositive();
  }

  @Test
  void a_value_that_only_the_leader_has_executed_is_recovered_from_the_logs() {
    Seeds.of(2, 8, 4).forEach(seed -> UnappliedValues.run(seed, seed % 2 == 0));
  }
}
