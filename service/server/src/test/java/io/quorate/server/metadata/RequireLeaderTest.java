package io.quorate.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.WatchGrpc;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequireLeaderTest {
  private boolean isLeaderKnown;
  private boolean wasLeaderKnownRecently;

  /// A call that may end before it reaches its service.
  private static final class Call<Q, A> extends ServerCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    @Nullable Status status;

    Call(MethodDescriptor<Q, A> method) {
      this.method = method;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {}

    @Override
    public void close(Status end, Metadata trailers) {
      status = end;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
      return method;
    }
  }

  private <Q, A> boolean isAccepted(MethodDescriptor<Q, A> method, String hasLeader) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), hasLeader);
    Call<Q, A> call = new Call<>(method);
    boolean[] reached = {false};
    new RequireLeader(_ -> isLeaderKnown, _ -> wasLeaderKnownRecently)
        .interceptCall(
            call,
            headers,
            (_, _) -> {
              reached[0] = true;
              return new ServerCall.Listener<>() {};
            });
    assertThat(call.status == null).isEqualTo(reached[0]);
    return reached[0];
  }

  @Test
  void a_watcher_that_reconnects_during_an_election_is_accepted() {
    wasLeaderKnownRecently = true;
    assertThat(isAccepted(WatchGrpc.getWatchMethod(), "true")).isTrue();
    assertThat(isAccepted(KVGrpc.getRangeMethod(), "true")).isFalse();
  }

  @Test
  void calls_that_require_a_leader_are_rejected_when_there_is_none_for_long() {
    assertThat(isAccepted(WatchGrpc.getWatchMethod(), "true")).isFalse();
    assertThat(isAccepted(KVGrpc.getRangeMethod(), "true")).isFalse();
    assertThat(isAccepted(WatchGrpc.getWatchMethod(), "false")).isTrue();
    isLeaderKnown = true;
    assertThat(isAccepted(WatchGrpc.getWatchMethod(), "true")).isTrue();
    assertThat(isAccepted(KVGrpc.getRangeMethod(), "true")).isTrue();
  }
}
