package io.quorate.optimistic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.optimistic.RequestFailure.Kind;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The loop with a scripted store, in virtual time.
class TransactionLoopTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes LONG_RANGE = Bytes.utf8("long");
  private static final long SECOND = 1_000_000_000;

  private final ArrayDeque<Kind> failingCommits = new ArrayDeque<>();
  private int reservations;
  private int hangingReads;
  private long now;

  private final Store store =
      new Store() {
        @Override
        public Found read(String keyspace, Range range, boolean mayBeOld) throws RequestFailure {
          if (hangingReads > 0) {
            hangingReads--;
            now += 4 * SECOND;
            throw failure(Kind.UNAVAILABLE);
          }
          long count = range.key().equals(LONG_RANGE) ? RANGE_KEYS_MAX + 1 : 0;
          return new Found(new TreeMap<>(), count, 1, Origin.UNKNOWN);
        }

        @Override
        public Optional<Reservation> reserve(SortedMap<String, Part> aborted) {
          return Optional.of(new Reservation(++reservations, Map.of()));
        }

        @Override
        public void commit(SortedMap<String, Part> parts, long reservation) throws RequestFailure {
          if (!failingCommits.isEmpty()) {
            throw failure(failingCommits.remove());
          }
        }

        @Override
        public RequestFailure otherOrigin(String keyspace) {
          return failure(Kind.UNAVAILABLE);
        }
      };

  private static RequestFailure failure(Kind kind) {
    return new RequestFailure(kind, new IllegalStateException(kind.name()));
  }

  private TransactionLoop loop(long nanos, Kind... commits) {
    failingCommits.addAll(List.of(commits));
    Retry.Clock clock =
        new Retry.Clock() {
          @Override
          public long nanoTime() {
            return now;
          }

          @Override
          public long random(long bound) {
            return 0;
          }

          @Override
          public void sleep(long pause) {
            now += pause;
          }
        };
    return new TransactionLoop(() -> store, clock, nanos);
  }

  @Test
  void a_node_that_hangs_does_not_make_a_body_count_as_too_slow() throws Exception {
    AtomicInteger attempts = new AtomicInteger();

    loop(60 * SECOND, Kind.CONFLICT, Kind.CONFLICT)
        .run(attempt -> {
          hangingReads = attempts.incrementAndGet() == 2 ? 1 : 0;
          for (int key = 0; key < 5; key++) {
            attempt.get("a", Bytes.utf8("k" + key));
          }
          return true;
        });

    assertThat(attempts).hasValue(4);
    assertThat(reservations).isEqualTo(2);
  }

  @Test
  void a_long_range_is_refused_only_after_valid_reads_even_if_the_body_ignores_that() {
    AtomicInteger attempts = new AtomicInteger();
    Function<Workspace, Boolean> body =
        attempt -> {
          attempts.incrementAndGet();
          attempt.get("a", KEY);
          return catchThrowable(() -> attempt.range("a", LONG_RANGE, Bytes.utf8("z"))) != null;
        };

    assertThatIllegalArgumentException().isThrownBy(() -> loop(SECOND, Kind.CONFLICT).run(body));
    assertThat(attempts).hasValue(2);
  }

  @Test
  void an_unknown_outcome_is_repeated_within_a_short_timeout() throws Exception {
    assertThat(loop(SECOND / 10, Kind.UNKNOWN).runOnce("a", KEY, attempt -> KEY)).isEqualTo(KEY);
  }

  @Test
  void an_outcome_stays_unknown_if_the_body_throws_when_it_is_repeated() {
    AtomicInteger attempts = new AtomicInteger();
    Function<Workspace, Bytes> body =
        attempt -> {
          if (attempts.incrementAndGet() > 1) {
            throw new UnsupportedOperationException();
          }
          return KEY;
        };

    assertThatThrownBy(() -> loop(SECOND, Kind.UNKNOWN).runOnce("a", KEY, body))
        .isInstanceOfSatisfying(
            RequestFailure.class, failure -> assertThat(failure.kind()).isEqualTo(Kind.UNKNOWN));
  }
}
