package io.quorate.runtime.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RegisterWalkTest {
  private static final Seeds SEEDS = Seeds.of(300, 300, 2);
  private static final int STEPS = 1500;

  @Test
  void registers_are_linearizable_on_random_walks() {
    AtomicLong held = new AtomicLong();
    AtomicLong empties = new AtomicLong();
    AtomicLong unknown = new AtomicLong();
    long walks =
        SEEDS.forEach(seed -> {
          RegisterWalk walk = new RegisterWalk(seed, 1 + 2 * (int) (seed % 3));
          walk.go(STEPS);
          walk.settle();
          held.addAndGet(walk.held());
          empties.addAndGet(walk.empties());
          unknown.addAndGet(walk.unknown());
        });
    // Walks on which nothing happens prove nothing.
    assertThat(held.get()).isGreaterThan(walks);
    assertThat(empties.get()).isPositive();
    assertThat(unknown.get()).isPositive();
  }
}
