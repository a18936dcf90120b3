package io.quorate.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.InvariantViolation;
import io.quorate.memory.Account;
import io.quorate.runtime.Outcome.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestQueueTest {
  private final RequestQueue queue = new RequestQueue(4, new Account(125), 100, () -> {});
  private final List<Reason> refused = new ArrayList<>();
  private final RequestQueue.GroupPart group = queue.newGroupPart();

  private class Recorded implements Request {
    @Override
    public void enter(long now) {}

    @Override
    public int bytes() {
      return 0;
    }

    @Override
    public RequestQueue.GroupPart ofGroup() {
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

  private record Command(int bytes, RequestQueue.GroupPart ofGroup, List<Reason> refused)
      implements Request {
    @Override
    public void enter(long now) {}

    @Override
    public void refuse(Reason reason) {
      refused.add(reason);
    }
  }

  private boolean admits(RequestQueue queue, int bytes, RequestQueue.GroupPart group) {
    refused.clear();
    queue.submit(new Command(bytes, group, refused));
    return refused.isEmpty();
  }

  /// For example, one keyspace executes a long command, and its clients go on asking. The first
  /// case reaches the limit of the number, and the second that of the bytes.
  @ParameterizedTest
  @CsvSource({"32, 1000000", "1000, 4000"})
  void a_group_with_many_requests_does_not_keep_out_the_others(int requestsMax, long bytesMax) {
    Account memory = new Account(bytesMax);
    RequestQueue queue = new RequestQueue(requestsMax, memory, bytesMax, () -> {});
    RequestQueue.GroupPart busy = queue.newGroupPart();
    int taken = 0;
    while (admits(queue, 100, busy)) {
      taken++;
    }
    assertThat(taken).isEqualTo(32);
    RequestQueue.GroupPart other = queue.newGroupPart();
    assertThat(admits(queue, 100, other)).isTrue();
    assertThat(admits(queue, 100, other)).isTrue();
    assertThat(admits(queue, 100, other)).as("it has more than a sixteenth").isFalse();
    queue.left(new Command(100, other, refused));
    assertThat(admits(queue, 100, other)).isTrue();
    for (int i = 0; i < 6; i++) {
      assertThat(admits(queue, 100, queue.newGroupPart())).isTrue();
    }
    assertThat(admits(queue, 100, queue.newGroupPart())).as("all have a quarter more").isFalse();
    assertThat(memory.bytes()).isEqualTo(4000);
  }

  @Test
  void a_command_that_is_larger_than_the_account_is_admitted_while_little_else_is_open() {
    Account memory = new Account(4000);
    RequestQueue queue = new RequestQueue(1000, memory, 4000, () -> {});
    RequestQueue.GroupPart group = queue.newGroupPart();
    assertThat(admits(queue, 200, group)).isTrue();
    assertThat(admits(queue, 1, group)).isTrue();
    assertThat(admits(queue, 5000, group)).isFalse();
    queue.left(new Command(1, group, refused));
    assertThat(admits(queue, 5000, group)).isTrue();
    assertThat(memory.bytes()).isEqualTo(5200);
    assertThat(admits(queue, 1, queue.newGroupPart())).isFalse();
    assertThat(admits(queue, 0, group)).as("a read").isTrue();
  }

  @Test
  void a_request_must_not_end_twice() {
    Request request = new Recorded();
    queue.submit(request);
    queue.left(request);
    assertThatThrownBy(() -> queue.left(request)).isInstanceOf(InvariantViolation.class);
  }
}
