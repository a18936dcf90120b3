package io.quorate.server.call.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestWindowTest {
  private static final int MIN = 32;
  private static final long MILLI = 1_000_000;

  private long now;
  private final Account memory = new Account(64 << 20);
  private final RequestWindow window = new RequestWindow(MIN, memory, () -> now);
  private final List<RequestWindow.Turn> running = new ArrayList<>();

  private void offer(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      assertThat(window.offer(bytes, running::add)).isTrue();
    }
  }

  private void endAllAfter(long nanos, boolean haveSucceeded) {
    now += nanos;
    List<RequestWindow.Turn> ending = List.copyOf(running);
    running.clear();
    ending.forEach(turn -> turn.end(haveSucceeded));
  }

  @Test
  void waiting_requests_begin_in_order_and_without_recursion() {
    offer(MIN, 0);
    List<Integer> begun = new ArrayList<>();
    IntStream.range(0, 20_000)
        .forEach(number ->
            window.offer(
                0,
                turn -> {
                  begun.add(number);
                  turn.end(false);
                }));
    assertThat(begun).isEmpty();

    running.getFirst().end(true);

    assertThat(begun).hasSize(20_000).isSorted();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void no_request_is_left_waiting_when_threads_race() throws InterruptedException {
    int count = 15_000;
    CountDownLatch ended = new CountDownLatch(2 * count);
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      Consumer<RequestWindow.Turn> request =
          turn ->
              threads.execute(() -> {
                turn.end(false);
                ended.countDown();
              });
      Runnable client = () -> IntStream.range(0, count).forEach(_ -> window.offer(0, request));
      threads.execute(client);
      threads.execute(client);

      assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
    }
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void the_window_grows_until_requests_delay_each_other() {
    offer(1000, 0);
    endAllAfter(50 * MILLI, true);
    endAllAfter(50 * MILLI, true);
    assertThat(running).hasSize(4 * MIN);

    endAllAfter(200 * MILLI, true);
    assertThat(running).hasSize(MIN);
  }

  @Test
  void the_window_does_not_grow_by_failures_or_while_nothing_waits() {
    offer(MIN, 0);
    endAllAfter(MILLI, true);
    offer(1000, 0);
    endAllAfter(MILLI, false);
    assertThat(running).hasSize(MIN);
  }

  @Test
  void the_time_of_a_nearer_leader_is_forgotten() {
    offer(1, 0);
    endAllAfter(MILLI, true);
    now += RequestWindow.PROBE_NANOS;
    window.maintain();
    offer(1000, 0);
    endAllAfter(50 * MILLI, true);
    assertThat(running).hasSize(2 * MIN);
  }

  @Test
  void requests_without_an_answer_hold_up_others_for_a_limited_time() {
    offer(1000, 0);
    now = RequestWindow.PERIOD_NANOS;
    window.maintain();
    assertThat(running).hasSize(MIN);

    now = 2 * RequestWindow.PERIOD_NANOS;
    window.maintain();
    running.getFirst().end(true);
    assertThat(running).hasSize(2 * MIN);

    now = RequestWindow.WAIT_NANOS_MAX;
    window.maintain();
    assertThat(running).hasSize(1000);
  }

  @Test
  void large_requests_run_alone_and_wait_in_half_of_the_account() {
    offer(33, 1 << 20);
    assertThat(running).hasSize(1);
    assertThat(window.offer(0, running::add)).isFalse();
    assertThat(new RequestWindow(MIN, memory, () -> now).offer(0, running::add))
        .as("another keyspace")
        .isTrue();
  }
}
