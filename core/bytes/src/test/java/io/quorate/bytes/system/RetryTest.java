package io.quorate.bytes.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryTest implements Retry.Clock, Retry.Timer {
  private static final Backoff BACKOFF =
      Backoff.exponential(Duration.ofNanos(50), Duration.ofNanos(300));

  private final List<Long> pauses = new ArrayList<>();

  @Test
  void jitter_only_shortens_a_pause() {
    assertThat(BACKOFF.pause(bound -> 0)).hasNanos(50);
    assertThat(BACKOFF.pause(bound -> bound - 1)).hasNanos(25);
    assertThat(BACKOFF.withFullJitter().pause(bound -> bound - 1)).hasNanos(1);
  }

  @Test
  void pauses_double_up_to_the_limit_and_end_before_the_deadline() {
    assertThatThrownBy(() -> Retry.until(1200, BACKOFF, this).call(this::fail, failure -> true))
        .hasMessage("after 5 pauses");
    assertThat(pauses).containsExactly(49L, 99L, 199L, 299L, 299L);
  }

  @Test
  void a_permanent_failure_is_not_retried() {
    assertThatThrownBy(() -> Retry.until(1200, BACKOFF, this).call(this::fail, failure -> false))
        .hasMessage("after 0 pauses");
  }

  @Test
  void an_interrupt_ends_the_retries_and_stays_set() {
    Thread.currentThread().interrupt();
    assertThat(Retry.with(BACKOFF).tryPause()).isFalse();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void asynchronous_retries_deliver_only_the_final_result() {
    List<Integer> results = new ArrayList<>();
    Retry.<Integer>async(
        BACKOFF, this, reply -> reply.accept(pauses.size()), count -> count < 2, results::add);
    assertThat(results).containsExactly(2);
    assertThat(pauses).containsExactly(49L, 99L);
  }

  private String fail() {
    throw new IllegalStateException("after %d pauses".formatted(pauses.size()));
  }

  @Override
  public long nanoTime() {
    return pauses.stream().reduce(0L, Long::sum);
  }

  @Override
  public void sleep(long nanos) {
    pauses.add(nanos);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    sleep(delay.toNanos());
    action.run();
  }

  @Override
  public long random(long bound) {
    return 1;
  }
}
