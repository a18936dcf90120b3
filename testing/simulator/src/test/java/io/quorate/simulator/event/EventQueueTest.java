package io.quorate.simulator.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventQueueTest {
  private record Plan(long at, int number) {}

  private final EventQueue queue = new EventQueue();
  private final List<Plan> happened = new ArrayList<>();
  private int planned;

  private Plan plan(long at) {
    Plan plan = new Plan(at, planned++);
    queue.at(at, () -> happened.add(plan));
    return plan;
  }

  @Test
  void events_run_by_time_and_then_in_the_order_of_scheduling() {
    Random random = new Random(1);
    List<Plan> plans = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      plans.add(plan(random.nextInt(200)));
    }
    queue.runUntil(200);
    plans.sort(Comparator.comparingLong(Plan::at).thenComparingInt(Plan::number));
    assertThat(happened).isEqualTo(plans);
    assertThat(queue.executed()).isEqualTo(1000);
  }

  @Test
  void events_may_schedule_further_events() {
    List<String> said = new ArrayList<>();
    queue.at(
        10,
        () -> {
          said.add("ten");
          queue.after(5, () -> said.add("fifteen"));
          queue.after(0, () -> said.add("ten, too"));
        });
    queue.at(12, () -> said.add("twelve"));
    queue.runUntil(12);
    assertThat(said).containsExactly("ten", "ten, too", "twelve");
    assertThat(queue.now()).isEqualTo(12);
    queue.runUntil(100);
    assertThat(said).contains("fifteen");
    assertThat(queue.now()).isEqualTo(100);
  }

  @Test
  void an_event_in_the_past_runs_now() {
    queue.runUntil(50);
    plan(20);
    queue.runUntil(50);
    assertThat(happened).hasSize(1);
    assertThat(queue.now()).isEqualTo(50);
  }
}
