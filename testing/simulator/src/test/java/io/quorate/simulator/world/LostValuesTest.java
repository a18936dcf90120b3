package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Effort;
import org.junit.jupiter.api.Test;

class LostValuesTest {
  @Test
  void all_replicas_go_on_alike_when_the_last_copy_of_a_value_is_destroyed() {
    int losses = 0;
    long first = Effort.firstSeed(1);
    for (long seed = first; seed < first + Effort.seeds(2, 12, 300); seed++) {
      LostValues.Result result = LostValues.run(seed);
      assertThat(result.failure())
          .as("seed %d: %s", seed, String.join("\n", result.trace()))
          .isEmpty();
      losses += result.losses();
    }
    assertThat(losses).as("comparisons with lost values").isPositive();
  }
}
