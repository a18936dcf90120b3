package io.quorate.server.base.visit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VisitQueueTest {
  private final VisitQueue queue = new VisitQueue();
  private final List<String> runs = new ArrayList<>();
  private final Visit first = queue.add(() -> runs.add("first"));
  private final Visit second = queue.add(() -> runs.add("second"));

  @Test
  void a_visit_runs_once_at_its_latest_time() {
    first.scheduleAt(5);
    second.scheduleAt(10);
    first.scheduleAt(10);
    queue.runDue(9);
    assertThat(runs).isEmpty();
    queue.runDue(10);
    queue.runDue(11);
    assertThat(runs).containsExactly("first", "second");
  }

  @Test
  void requests_and_a_due_timer_share_one_run() {
    first.scheduleAt(Visit.NOW);
    first.request();
    first.request();
    queue.runDue(0);
    queue.runDue(1);
    assertThat(runs).containsExactly("first");
  }

  @Test
  void a_request_during_the_visit_waits_for_the_next_run() {
    List<Visit> self = new ArrayList<>();
    self.add(queue.add(() -> self.getFirst().request()));
    self.getFirst().request();
    queue.runDue(0);
    assertThat(queue.runCount()).isEqualTo(1);
    queue.runDue(0);
    assertThat(queue.runCount()).isEqualTo(2);
  }

  @Test
  void a_cancelled_visit_never_runs() {
    first.request();
    first.cancel();
    first.scheduleAt(Visit.NOW);
    queue.runDue(0);
    assertThat(runs).isEmpty();
  }
}
