package io.quorate.server.call.steps;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.DeferredRequests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.Handler;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.UnaryCall;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallStepsTest {
  private boolean isLeaderKnown;
  private boolean wasLeaderKnownRecently;

  private <Q, A extends Message> boolean isAccepted(
      MethodDescriptor<Q, A> descriptor, String hasLeader) {
    CallHead usual = TestCalls.HEAD;
    CallHead head =
        new CallHead(
            usual.address(),
            usual.identity(),
            usual.scope(),
            usual.keyspace(),
            Boolean.parseBoolean(hasLeader),
            usual.read(),
            usual.stream());
    ApiMethod<Q, A> method =
        TestCalls.method(descriptor, Handler.streamAtMember(_ -> new DeferredRequests<>()));
    Call<Q, A> call =
        descriptor.getType() == MethodDescriptor.MethodType.UNARY
            ? new UnaryCall<>(
                method,
                head,
                descriptor.parseRequest(InputStream.nullInputStream()),
                TestCalls.replyTo(new CompletableFuture<>()))
            : new StreamCall<>(method, head, new Unread<>());
    boolean[] reached = {false};
    call.begin(
        List.of(
            CallSteps.requireLeader(_ -> isLeaderKnown, _ -> wasLeaderKnownRecently),
            _ -> reached[0] = true));
    assertThat(call.hasEnded()).isNotEqualTo(reached[0]);
    return reached[0];
  }

  private static final class Unread<A> implements Answers<A> {
    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public void send(A answer) {}

    @Override
    public void end() {}

    @Override
    public void fail(Status status) {}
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
