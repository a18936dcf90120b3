package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How long each objection of a leader is repeated before it is final.
class RepeatedCheckTest {
  private static final Outcome<Optional<Reason>> NOTHING = new Outcome.Done<>(Optional.empty(), 7);
  private static final long ELECTION_TIMEOUT_MILLIS = 1000;
  private static final long DEADLINE_MILLIS = 7000;

  private final ManualTime time = new ManualTime();

  @ParameterizedTest
  @EnumSource(Reason.class)
  void an_objection_that_ends_within_an_election_timeout_is_ignored(Reason reason) {
    assertThat(answer(millis -> millis < ELECTION_TIMEOUT_MILLIS ? objection(reason) : NOTHING))
        .isEqualTo(NOTHING);
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_VOTER", "INVALID_QUORUMS", "LEARNER_BEHIND", "QUORUM_AT_RISK"})
  void a_lasting_objection_is_returned_after_an_election_timeout(Reason reason) {
    assertThat(answer(_ -> objection(reason))).isEqualTo(objection(reason));
    assertThat(time.millis()).isEqualTo(ELECTION_TIMEOUT_MILLIS);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "NOT_LEADER",
        "TRANSFER_UNDER_WAY",
        "NO_COMMIT_IN_TERM",
        "CHANGE_UNDER_WAY",
        "MEMBERS_CHANGED"
      })
  void an_objection_that_ends_by_itself_is_returned_at_the_deadline(Reason reason) {
    assertThat(answer(millis -> millis < 5000 ? objection(reason) : NOTHING)).isEqualTo(NOTHING);
    assertThat(answer(_ -> objection(reason))).isEqualTo(objection(reason));
    assertThat(time.millis()).isBetween(DEADLINE_MILLIS - 100, DEADLINE_MILLIS);
  }

  @Test
  void a_missing_leader_is_awaited() {
    Outcome<Optional<Reason>> missing = new Outcome.Refused<>(Outcome.Reason.NO_LEADER);
    assertThat(answer(millis -> millis < 5000 ? missing : NOTHING)).isEqualTo(NOTHING);
  }

  /// A new leader counts on no member before it has heard from it.
  @Test
  void a_new_leader_has_an_election_timeout_as_well() {
    assertThat(
            answer(millis -> {
              if (millis < 3000) {
                return objection(Reason.NO_COMMIT_IN_TERM);
              }
              return millis < 3900 ? objection(Reason.QUORUM_AT_RISK) : NOTHING;
            }))
        .isEqualTo(NOTHING);
  }

  @Test
  void other_refusals_are_returned_immediately() {
    Outcome<Optional<Reason>> stopped = new Outcome.Refused<>(Outcome.Reason.STOPPED);
    assertThat(answer(_ -> stopped)).isEqualTo(stopped);
    assertThat(time.millis()).isZero();
  }

  /// The final answer, if leaders answer like this at each time in milliseconds.
  private Outcome<Optional<Reason>> answer(LongFunction<Outcome<Optional<Reason>>> leader) {
    time.nanos = 0;
    List<Outcome<Optional<Reason>>> received = new ArrayList<>();
    new RepeatedCheck(
            reply -> reply.accept(leader.apply(time.millis())),
            time,
            Duration.ofMillis(ELECTION_TIMEOUT_MILLIS),
            Duration.ofMillis(DEADLINE_MILLIS).toNanos(),
            received::add)
        .begin(leader.apply(0));
    assertThat(received).hasSize(1);
    return received.getFirst();
  }

  private static Outcome<Optional<Reason>> objection(Reason reason) {
    return new Outcome.Done<>(Optional.of(reason), 7);
  }

  /// Runs a scheduled action immediately, and advances the time by its delay.
  private static final class ManualTime implements Scheduler {
    private long nanos;

    long millis() {
      return Duration.ofNanos(nanos).toMillis();
    }

    @Override
    public void execute(Runnable action) {
      action.run();
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
      nanos += delay.toNanos();
      action.run();
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return millis();
    }

    /// No jitter.
    @Override
    public long random(long bound) {
      return 0;
    }
  }
}
