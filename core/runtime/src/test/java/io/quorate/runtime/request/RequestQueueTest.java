package io.quorate.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.InvariantViolation;
import io.quorate.runtime.Outcome.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private final RequestQueue queue = new RequestQueue(4, 100, () -> {});
  private final List<Reason> refused = new ArrayList<>();
  private OpenRequests group = new OpenRequests();

  private class Recorded implements Request {
    @Override
    public void enter(long now) {}

    @Override
    public int bytes() {
      return 0;
    }

    @Override
    public OpenRequests ofGroup() {
      return group;
    }

    @Override
    public void refuse(Reason reason) {
      refused.add(reason);
    }
  }

  @Test
  void requests_that_a_failed_run_has_taken_are_refused_when_the_node_stops() {
    queue.submit(
        new Recorded() {
          @Override
          public void enter(long now) {
            throw new IllegalStateException("an invariant is violated");
          }
        });
    queue.submit(new Recorded());
    queue.take();
    assertThatThrownBy(() -> queue.enter(0)).hasMessage("an invariant is violated");
    queue.submit(new Recorded());
    queue.stop();
    assertThat(refused).containsExactly(Reason.STOPPED, Reason.STOPPED);
  }

  /// The node stops after the request was counted and before it is queued.
  @Test
  void a_request_that_is_submitted_while_the_node_stops_gets_an_answer() {
    queue.submit(
        new Recorded() {
          @Override
          public int bytes() {
            queue.stop();
            return 0;
          }
        });
    assertThat(refused).containsExactly(Reason.STOPPED);
  }

  @Test
  void requests_beyond_the_limit_are_refused_at_once() {
    for (int i = 0; i < 5; i++) {
      queue.submit(new Recorded());
    }
    assertThat(refused).containsExactly(Reason.OVERLOADED);
  }

  /// For example, one keyspace executes a long command, and its clients go on asking.
  @Test
  void a_group_with_many_requests_does_not_keep_out_the_others() {
    RequestLimit limit = new RequestLimit(32, 3200);
    OpenRequests busy = new OpenRequests();
    int taken = 0;
    while (limit.enter(100, busy)) {
      taken++;
    }
    assertThat(taken).isEqualTo(32);
    OpenRequests other = new OpenRequests();
    assertThat(limit.enter(100, other)).isTrue();
    assertThat(limit.enter(100, other)).isTrue();
    assertThat(limit.enter(100, other)).as("it has more than a sixteenth").isFalse();
    limit.leave(100, other);
    assertThat(limit.enter(100, other)).isTrue();
    for (int i = 0; i < 6; i++) {
      assertThat(limit.enter(100, new OpenRequests())).isTrue();
    }
    assertThat(limit.enter(100, new OpenRequests())).as("all have a quarter more").isFalse();
  }

  @Test
  void a_request_must_not_end_twice() {
    RequestLimit limit = new RequestLimit(32, 3200);
    OpenRequests group = new OpenRequests();
    assertThat(limit.enter(100, group)).isTrue();
    limit.leave(100, group);
    assertThatThrownBy(() -> limit.leave(100, group)).isInstanceOf(InvariantViolation.class);
  }
}
