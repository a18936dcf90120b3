package io.quorate.grpc.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.grpc.memory.MemoryBudget.Admission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final MemoryBudget budget = new MemoryBudget(100, started::add, Runnable::run);

  private boolean run(long bytes, String name) {
    return budget.run(bytes, () -> done.add(name));
  }

  @Test
  void running_tasks_never_exceed_the_budget() {
    assertThat(run(60, "a")).isTrue();
    assertThat(run(60, "b")).isTrue();
    assertThat(run(40, "c")).isTrue();
    assertThat(started).as("b waits, and c for its turn").hasSize(1);
    started.remove().run();
    assertThat(started).hasSize(2);
    started.remove().run();
    started.remove().run();
    assertThat(done).containsExactly("a", "b", "c");
  }

  @Test
  void small_tasks_do_not_wait_for_large_ones() {
    run(100, "a");
    run(100, "b");
    run(1, "c");
    assertThat(done).containsExactly("c");
  }

  @Test
  void tasks_that_exceed_the_budget_are_refused() {
    assertThat(run(101, "a")).isFalse();
    assertThat(run(100, "b")).isTrue();
    assertThat(started).hasSize(1);
  }

  @Test
  void tasks_on_the_calling_thread_wait_in_the_same_queue() throws Exception {
    run(60, "a");
    Thread thread =
        Thread.ofPlatform().daemon(true).start(() -> budget.runHere(1000, () -> done.add("b")));
    while (thread.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    run(40, "c");
    assertThat(started).as("c waits for its turn").hasSize(1);
    started.remove().run();
    thread.join(10_000);
    started.remove().run();
    assertThat(done).containsExactly("a", "b", "c");
  }

  @Test
  void a_reservation_waits_in_the_same_queue_without_a_thread() {
    Queue<Runnable> reserved = new ArrayDeque<>();
    run(60, "a");
    budget.reserve(1000, reserved::add);
    run(40, "b");
    assertThat(reserved).isEmpty();
    started.remove().run();
    assertThat(reserved).hasSize(1);
    assertThat(started).as("b waits until the reserved memory is released").isEmpty();
    reserved.remove().run();
    started.remove().run();
    assertThat(done).containsExactly("a", "b");
  }

  @Test
  void tasks_that_cannot_be_started_release_their_memory() {
    Queue<Runnable> later = new ArrayDeque<>();
    boolean[] fails = {true};
    MemoryBudget shaky =
        new MemoryBudget(
            100,
            task -> {
              if (fails[0]) {
                throw new OutOfMemoryError("a test");
              }
              later.add(task);
            },
            Runnable::run);
    assertThatThrownBy(() -> shaky.run(100, () -> {})).isInstanceOf(OutOfMemoryError.class);
    fails[0] = false;
    assertThat(shaky.run(100, () -> {})).isTrue();
    assertThat(later).hasSize(1);
  }

  @Test
  void requests_that_wait_to_be_parsed_are_limited() {
    MemoryBudget parsing = new MemoryBudget(10_000, started::add, started::add);
    assertThat(parsing.parse(1, 10_001, () -> {})).isEqualTo(Admission.TOO_LARGE);
    assertThat(parsing.parse(15_000, 100, () -> {})).isEqualTo(Admission.ACCEPTED);
    assertThat(parsing.parse(15_000, 100, () -> {})).isEqualTo(Admission.ACCEPTED);
    assertThat(parsing.parse(1, 100, () -> {})).isEqualTo(Admission.TOO_MANY);

    started.remove().run();

    assertThat(parsing.parse(1, 100, () -> {})).isEqualTo(Admission.ACCEPTED);
  }
}
