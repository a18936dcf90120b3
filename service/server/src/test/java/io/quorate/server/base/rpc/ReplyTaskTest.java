package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.quorate.kv.ExpiredViewException;
import io.quorate.kv.LostValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyTaskTest {
  private static Code codeAfter(RuntimeException failure) {
    return statusAfter(failure).getCode();
  }

  private static Status statusAfter(RuntimeException failure) {
    List<Status> failures = new ArrayList<>();
    Reply<String> reply =
        new Reply<>() {
          @Override
          public void answer(String answer) {
            throw new AssertionError(answer);
          }

          @Override
          public void fail(Status status) {
            failures.add(status);
          }
        };
    new ReplyTask(
            reply,
            () -> {
              throw failure;
            })
        .run();
    assertThat(failures).hasSize(1);
    return failures.getFirst();
  }

  @Test
  void an_expired_view_is_not_reported_as_damage() {
    assertThat(statusAfter(new ExpiredViewException(new IOException())))
        .isSameAs(Errors.READ_ENDED);
  }

  @Test
  void a_read_of_a_damaged_value_fails_with_an_error_that_says_so() {
    IOException damage = new IOException("damaged");
    assertThat(codeAfter(new LostValueException("", damage))).isEqualTo(Code.DATA_LOSS);
  }

  /// Clients repeat the read at another member.
  @Test
  void a_member_that_stops_because_of_a_damaged_value_is_unavailable() {
    IOException damage = new IOException("damaged");
    assertThat(codeAfter(new UncheckedIOException(damage))).isEqualTo(Code.UNAVAILABLE);
  }

  @Test
  void other_failures_are_internal_errors() {
    assertThat(codeAfter(new IllegalStateException("a defect"))).isEqualTo(Code.INTERNAL);
  }
}
