package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ReplyTest {
  private final List<Status.Code> failures = new ArrayList<>();
  private final Reply<String> reply =
      new Reply<>() {
        @Override
        public void answer(String answer) {
          throw new AssertionError(answer);
        }

        @Override
        public void fail(Status status) {
          failures.add(status.getCode());
        }
      };

  @Test
  void a_failed_task_returns_an_error() {
    reply.answerBy(
        Runnable::run,
        () -> {
          throw new OutOfMemoryError("in a test");
        });
    assertThat(failures).containsExactly(Status.Code.INTERNAL);
  }

  @Test
  void a_rejected_task_returns_an_error() {
    reply.answerBy(
        _ -> {
          throw new RejectedExecutionException();
        },
        () -> {});
    assertThat(failures).containsExactly(Status.Code.UNAVAILABLE);
  }
}
