package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeferredRequestsTest {
  /// Executes each request at once, and then asks for the next one.
  private static final class Target implements Requests<String> {
    final List<String> executed = new ArrayList<>();

    @Override
    public void request(String request, Runnable next) {
      executed.add(request);
      next.run();
    }

    @Override
    public void ready() {}

    @Override
    public void end() {
      executed.add("end");
    }

    @Override
    public void cancel() {}

    @Override
    public void fail(Status status) {}
  }

  /// That thread may hold a lock which the request needs.
  @Test
  void another_thread_does_not_wait_for_the_request_that_is_passed_on() {
    DeferredRequests<String> requests = new DeferredRequests<>();
    requests.request(
        "a",
        () ->
            CompletableFuture.runAsync(requests::end, Thread.ofPlatform()::start)
                .orTimeout(10, TimeUnit.SECONDS)
                .join());
    Target target = new Target();
    requests.passTo(target);
    assertThat(target.executed).containsExactly("a", "end");
  }

  /// The JSON gateway has all requests of a body, and passes each when the one before is executed.
  @Test
  void requests_that_follow_while_the_first_is_passed_on_are_executed_in_order() {
    DeferredRequests<String> requests = new DeferredRequests<>();
    requests.request("a", () -> requests.request("b", () -> requests.request("c", requests::end)));
    Target target = new Target();
    requests.passTo(target);
    assertThat(target.executed).containsExactly("a", "b", "c", "end");
  }
}
