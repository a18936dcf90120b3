package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Handler;
import io.quorate.server.call.TestCalls;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GrpcStreamTest {
  /// Answers each request.
  private static final class Echo implements Requests<WatchRequest> {
    final Answers<WatchResponse> client;
    boolean isCancelled;
    int timesReady;

    Echo(Answers<WatchResponse> client) {
      this.client = client;
    }

    @Override
    public void request(WatchRequest request, Runnable next) {
      client.send(WatchResponse.getDefaultInstance());
      next.run();
    }

    @Override
    public void ready() {
      timesReady++;
    }

    @Override
    public void end() {}

    @Override
    public void cancel() {
      isCancelled = true;
    }

    @Override
    public void fail(Status status) {}
  }

  /// The transport of one call.
  private static final class Connection extends ServerCall<WatchRequest, WatchResponse> {
    int requested;
    int sent;
    boolean isReady = true;
    boolean hasMemory = true;
    boolean isClosed;

    @Override
    public void request(int count) {
      requested += count;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(WatchResponse message) {
      if (isClosed) {
        throw new IllegalStateException("call is closed");
      }
      if (!hasMemory) {
        isClosed = true;
        throw new OutOfMemoryError("planned");
      }
      sent++;
    }

    @Override
    public boolean isReady() {
      return isReady && !isClosed;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (isClosed) {
        throw new IllegalStateException("call already closed");
      }
      isClosed = true;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<WatchRequest, WatchResponse> getMethodDescriptor() {
      var usual = WatchGrpc.getWatchMethod();
      return usual;
    }
  }

  static <Q, A> ServerMethodDefinition<Q, A> overGrpc(
      MethodDescriptor<Q, A> descriptor, Handler<Q, A> handler) {
    ApiMethod<Q, A> method = TestCalls.method(descriptor, handler);
    return new GrpcTransport(TestCalls.api(method), (_, _, _) -> {}, 1)
        .define(method, Optional.empty());
  }

  private final Connection connection = new Connection();
  private final Echo[] echo = new Echo[1];
  private final ServerCall.Listener<WatchRequest> client =
      overGrpc(
              WatchGrpc.getWatchMethod(),
              Handler.streamAtMember(answers -> {
                echo[0] = new Echo(answers);
                return echo[0];
              }))
          .getServerCallHandler()
          .startCall(connection, new Metadata());

  @Test
  void a_client_that_does_not_read_answers_cannot_send_more_requests() {
    client.onReady();
    client.onMessage(WatchRequest.getDefaultInstance());
    assertThat(connection.requested).isEqualTo(2);
    connection.isReady = false;
    client.onMessage(WatchRequest.getDefaultInstance());
    assertThat(connection.requested).isEqualTo(2);
    connection.isReady = true;
    client.onReady();
    assertThat(connection.requested).isEqualTo(3);
  }

  /// The client reads on between the two answers, and the connection reports that a moment later.
  @Test
  void a_call_that_waits_for_its_client_learns_that_it_is_ready_whatever_is_sent_meanwhile() {
    connection.isReady = false;
    echo[0].client.send(WatchResponse.getDefaultInstance());
    assertThat(echo[0].client.isReady()).isFalse();
    connection.isReady = true;
    echo[0].client.send(WatchResponse.getDefaultInstance());
    client.onReady();
    assertThat(echo[0].timesReady).isEqualTo(1);
  }

  @Test
  void a_call_ends_alone_if_there_is_no_memory_for_its_answer() {
    connection.hasMemory = false;
    client.onMessage(WatchRequest.getDefaultInstance());
    assertThat(echo[0].isCancelled).isTrue();
    echo[0].client.send(WatchResponse.getDefaultInstance());
    echo[0].client.fail(Status.UNAVAILABLE);
    assertThat(connection.sent).isZero();
  }
}
