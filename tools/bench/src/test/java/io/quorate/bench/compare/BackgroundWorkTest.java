package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {
  private static final Duration INTERVAL = Duration.ofMillis(1);

  @Test
  void the_work_counts_until_the_first_idle_interval() throws Exception {
    Iterator<Duration> times =
        Stream.of(0, 2_000, 2_500, 2_600, 9_000)
            .map(us -> Duration.ofNanos(us * 1_000L))
            .iterator();

    assertThat(BackgroundWork.await(times::next, INTERVAL)).isEqualTo(Duration.ofNanos(2_500_000));
  }

  @Test
  void servers_that_are_never_idle_end_the_wait() throws Exception {
    Iterator<Duration> times = Stream.iterate(Duration.ZERO, INTERVAL::plus).iterator();

    assertThat(BackgroundWork.await(times::next, INTERVAL))
        .isEqualTo(INTERVAL.multipliedBy(BackgroundWork.INTERVALS_MAX));
  }
}
