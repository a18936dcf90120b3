package io.quorate.jta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RepeatedTest {
  private static final Failure LATE = new Failure("DEADLINE_EXCEEDED", "no answer");
  private static final Failure REFUSED = new Failure("PERMISSION_DENIED", "not yours");

  @Test
  void a_write_without_an_answer_is_repeated() {
    Iterator<Outcome<Integer>> answers =
        List.<Outcome<Integer>>of(
                new Outcome.Unknown<>(LATE), new Outcome.Failed<>(LATE), new Outcome.Done<>(3))
            .iterator();

    assertThat(Repeated.untilAnswered(() -> CompletableFuture.completedFuture(answers.next())))
        .isEqualTo(3);
  }

  /// Java ends the futures of all programs in a process on one thread when their time is up.
  @Test
  void a_write_is_repeated_while_a_callback_blocks_the_timeouts_of_futures() {
    CompletableFuture<Void> isBlocked = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<Void> late = new CompletableFuture<>();
    late.thenRun(() -> {
      isBlocked.complete(null);
      end.join();
    });
    late.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
    isBlocked.join();
    Iterator<Outcome<Integer>> answers =
        List.<Outcome<Integer>>of(new Outcome.Unknown<>(LATE), new Outcome.Done<>(3)).iterator();

    try {
      assertThat(new Repeated().untilDone(() -> CompletableFuture.completedFuture(answers.next())))
          .succeedsWithin(Duration.ofSeconds(20));
    } finally {
      end.complete(null);
    }
  }

  @Test
  void a_refused_write_is_not_repeated() {
    Iterator<Outcome<Integer>> answers =
        List.<Outcome<Integer>>of(new Outcome.Failed<>(REFUSED), new Outcome.Done<>(3)).iterator();

    assertThatThrownBy(
            () -> Repeated.untilAnswered(() -> CompletableFuture.completedFuture(answers.next())))
        .isInstanceOf(EtcdException.class);
  }

  @Test
  void a_refusal_is_final_only_if_no_earlier_attempt_may_be_executed() {
    Outcome<Integer> refused = new Outcome.Failed<>(REFUSED);

    assertThat(last(List.of(new Outcome.Failed<>(LATE), refused))).isEqualTo(refused);
    assertThat(last(List.of(new Outcome.Unknown<>(LATE), refused, new Outcome.Done<>(3))))
        .isEqualTo(new Outcome.Done<>(3));
  }

  private static Outcome<Integer> last(List<Outcome<Integer>> answers) {
    Iterator<Outcome<Integer>> next = answers.iterator();
    return new Repeated()
        .untilDoneOrRefused(() -> CompletableFuture.completedFuture(next.next()), () -> {})
        .join();
  }
}
