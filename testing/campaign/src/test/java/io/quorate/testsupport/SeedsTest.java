package io.quorate.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// How the campaign runs seeds. The module `test-support` cannot have tests of its own.
class SeedsTest {
  private static final Duration SHORT = Duration.ofMillis(50);

  private final Seeds seeds = Seeds.of(1, 3, 1);

  @Test
  void each_seed_runs_once_and_at_least_as_many_run_as_in_ci() {
    Queue<Long> run = new ConcurrentLinkedQueue<>();
    long count = seeds.onAllProcessors(10, Duration.ZERO, () -> true, run::add);
    assertThat(run).hasSize((int) count).doesNotHaveDuplicates().contains(10L, 11L, 12L);
  }

  @Test
  void all_processors_take_part() {
    CountDownLatch all = new CountDownLatch(Runtime.getRuntime().availableProcessors());
    Seeds.of(1, (int) all.getCount(), 1)
        .onAllProcessors(
            1,
            SHORT,
            () -> true,
            seed -> {
              all.countDown();
              assertThat(all.await(1, TimeUnit.MINUTES)).isTrue();
            });
  }

  @Test
  void a_goal_that_is_not_reached_extends_the_time_but_not_for_ever() {
    long start = System.nanoTime();
    seeds.onAllProcessors(1, SHORT, () -> false, seed -> {});
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(SHORT.multipliedBy(4));
  }

  @Test
  void a_failure_ends_the_run_and_names_its_seed() {
    assertThatThrownBy(() ->
            seeds.onAllProcessors(
                1, Duration.ofHours(1), () -> true, seed -> assertThat(seed).isNotEqualTo(7)))
        .hasMessageContaining("-Dquorate.seed=7");
  }
}
