package io.quorate.server.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.base.rpc.WorkerThreads;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StreamedRequestsTest {
  private static final LeaseKeepAliveRequest PROTOTYPE = LeaseKeepAliveRequest.getDefaultInstance();

  /// Executes each request at once, and then asks for the next one.
  private static class Call implements Requests<LeaseKeepAliveRequest> {
    int executed;
    boolean hasEnded;
    Status failure = Status.OK;

    @Override
    public void request(LeaseKeepAliveRequest request, Runnable next) {
      executed++;
      next.run();
    }

    @Override
    public void ready() {}

    @Override
    public void end() {
      hasEnded = true;
    }

    @Override
    public void cancel() {}

    @Override
    public void fail(Status status) {
      failure = status;
    }
  }

  /// A client that has sent a first part of its requests, and then others.
  private static Responder client(List<String> others) {
    Queue<String> unread = new ArrayDeque<>(others);
    return new Responder() {
      @Override
      public void accept(Response response) {}

      @Override
      public void readOn(Consumer<Optional<Bytes>> next) {
        next.accept(Optional.ofNullable(unread.poll()).map(Bytes::utf8));
      }
    };
  }

  private static void pass(int requests, Responder client, Call call) {
    new StreamedRequests<>(
            call, PROTOTYPE, client, new JsonTasks(WorkerThreads.of(Runnable::run), 1))
        .begin(new ArrayDeque<>(Collections.nCopies(requests, PROTOTYPE)), Bytes.EMPTY);
  }

  @Test
  void any_number_of_requests_is_executed() {
    Call call = new Call();
    pass(100_000, client(Collections.nCopies(100_000, "{}{}")), call);
    assertThat(call.executed).isEqualTo(300_000);
    assertThat(call.hasEnded).isTrue();
  }

  @Test
  void a_failure_ends_the_call() {
    Call call =
        new Call() {
          @Override
          public void request(LeaseKeepAliveRequest request, Runnable next) {
            throw new OutOfMemoryError("a test");
          }
        };
    pass(2, client(List.of()), call);
    assertThat(call.failure.getDescription()).contains("could not be answered");
  }
}
