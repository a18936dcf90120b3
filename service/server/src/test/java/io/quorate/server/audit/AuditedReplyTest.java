package io.quorate.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.runtime.Outcome;
import io.quorate.server.audit.AuditLine.Result;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditedReplyTest {
  private final List<Result> results = new ArrayList<>();

  private Reply<String> cancelledCall() {
    Reply<String> client =
        new Reply<>() {
          @Override
          public void answer(String answer) {}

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
    return new AuditedReply<>(client, (status, _, _) -> results.add(CallAudit.resultOf(status)));
  }

  @Test
  void a_call_whose_response_is_skipped_is_unknown() {
    Reply<String> reply = cancelledCall();
    reply.answerBy(Runnable::run, () -> reply.answer("done"));
    assertThat(results).containsExactly(Result.UNKNOWN);
  }

  @Test
  void a_call_that_ends_with_its_client_is_recorded_once() {
    Reply<String> reply = cancelledCall();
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
