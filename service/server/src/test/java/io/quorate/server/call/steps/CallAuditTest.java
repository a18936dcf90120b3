package io.quorate.server.call.steps;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.Handler;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.audit.AuditLine.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallAuditTest {
  private final List<Result> results = new ArrayList<>();

  private Reply<PutResponse> cancelledCall() {
    Reply<PutResponse> client =
        new Reply<>() {
          @Override
          public void answer(PutResponse answer) {}

          @Override
          public void fail(Status status) {}

          @Override
          public boolean isAbandoned() {
            return true;
          }

          @Override
          public void onAbandon(Runnable action) {
            action.run();
          }
        };
    var put = TestCalls.method(KVGrpc.getPutMethod(), Handler.atMember((_, _) -> {}));
    var call = new UnaryCall<>(put, TestCalls.HEAD, PutRequest.getDefaultInstance(), client);
    call.listen(
        new CallListener() {
          @Override
          public void onEnd(Status status) {
            results.add(CallAudit.resultOf(status));
          }
        });
    return call;
  }

  @Test
  void a_call_whose_response_is_skipped_is_unknown() {
    Reply<PutResponse> reply = cancelledCall();
    reply.answerBy(Runnable::run, () -> reply.answer(PutResponse.getDefaultInstance()));
    assertThat(results).containsExactly(Result.UNKNOWN);
  }

  @Test
  void a_call_that_ends_with_its_client_is_recorded_once() {
    Reply<PutResponse> reply = cancelledCall();
    reply.onAbandon(() -> {});
    reply.fail(Errors.PERMISSION_DENIED);
    assertThat(results).containsExactly(Result.UNKNOWN);
  }

  @Test
  void only_an_error_that_excludes_a_change_is_a_failure() {
    Status timeout = Errors.of(Outcome.Doubt.TIMED_OUT);
    Stream.of(
            timeout,
            Errors.WRITTEN_BUT_ANSWER_TOO_LARGE,
            Errors.withoutEffect(timeout),
            Errors.PERMISSION_DENIED)
        .forEach(error -> cancelledCall().fail(error));
    assertThat(results)
        .containsExactly(Result.UNKNOWN, Result.UNKNOWN, Result.FAILURE, Result.FAILURE);
  }
}
