package io.quorate.protocol.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PaxosWalkTest {
  private static final Seeds SEEDS = Seeds.of(300, 300, 2);
  private static final int STEPS = 1500;

  @Test
  void no_invariant_is_broken_on_random_walks() {
    AtomicLong choices = new AtomicLong();
    AtomicLong repeated = new AtomicLong();
    AtomicLong nothings = new AtomicLong();
    long walks =
        SEEDS.forEach(seed -> {
          PaxosWalk walk = new PaxosWalk(seed, 3 + 2 * (int) (seed % 2));
          walk.go(STEPS);
          choices.addAndGet(walk.choices() > 0 ? 1 : 0);
          repeated.addAndGet(walk.choices() > 1 ? 1 : 0);
          nothings.addAndGet(walk.nothings());
        });
    // Walks on which nothing happens prove nothing.
    assertThat(choices.get()).isGreaterThan(walks / 2);
    assertThat(repeated.get()).isGreaterThan(walks / 10);
    assertThat(nothings.get()).isPositive();
  }
}
