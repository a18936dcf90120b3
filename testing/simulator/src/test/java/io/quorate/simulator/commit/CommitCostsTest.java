package io.quorate.simulator.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the formulas of `docs/internals/experiments.md` for `n` participants that all vote Yes,
/// without faults, and with three acceptors for Paxos Commit.
class CommitCostsTest {
  /// A number that is linear in the number of participants: `each * n + once`.
  private record Linear(int each, int once) {
    long of(int participants) {
      return (long) each * participants + once;
    }
  }

  @ParameterizedTest
  @CsvSource({
    // protocol, messages, forced writes, delays, forced writes one after the other, entries
    "TWO_PHASE,   2, 0, 1, 1, 2, 2, 0",
    "THREE_PHASE, 4, 0, 1, 1, 4, 2, 0",
    "QUORUM,      4, 0, 2, 0, 4, 2, 0",
    "PAXOS,       4, 3, 1, 3, 3, 2, 0",
    "REGISTER,    2, 0, 1, 0, 4, 1, 1"
  })
  void cost_until_the_caller_knows_the_outcome(
      CommitProtocol protocol,
      int messagesEach,
      int messagesOnce,
      int writesEach,
      int writesOnce,
      int delays,
      int writesInARow,
      int entries) {
    for (int n = 1; n <= CommitScenario.PARTICIPANTS_MOST; n++) {
      CommitResult.Cost cost = CommitSimulation.run(CommitScenario.of(protocol, n)).untilKnown();
      assertThat(cost.messages()).isEqualTo(new Linear(messagesEach, messagesOnce).of(n));
      assertThat(cost.forcedWrites()).isEqualTo(new Linear(writesEach, writesOnce).of(n));
      assertThat(Duration.ofNanos(cost.nanos())).isEqualTo(Duration.ofMillis(delays));
      assertThat(cost.entries()).isEqualTo(entries);
      CommitResult.Cost onDisk = slowDisks(protocol, n).untilKnown();
      assertThat(Duration.ofNanos(onDisk.nanos())).isEqualTo(Duration.ofMillis(writesInARow));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TWO_PHASE,   4, 0, 2, 1, 4, 3, 0",
    "THREE_PHASE, 6, 0, 2, 1, 6, 3, 0",
    "QUORUM,      6, 0, 3, 0, 6, 3, 0",
    "PAXOS,       6, 6, 2, 3, 6, 3, 0",
    "REGISTER,    4, 0, 2, 0, 8, 2, 2"
  })
  void cost_until_all_records_can_be_deleted(
      CommitProtocol protocol,
      int messagesEach,
      int messagesOnce,
      int writesEach,
      int writesOnce,
      int delays,
      int writesInARow,
      int entries) {
    for (int n = 1; n <= CommitScenario.PARTICIPANTS_MOST; n++) {
      CommitResult.Cost cost = CommitSimulation.run(CommitScenario.of(protocol, n)).untilEnded();
      assertThat(cost.messages()).isEqualTo(new Linear(messagesEach, messagesOnce).of(n));
      assertThat(cost.forcedWrites()).isEqualTo(new Linear(writesEach, writesOnce).of(n));
      assertThat(Duration.ofNanos(cost.nanos())).isEqualTo(Duration.ofMillis(delays));
      assertThat(cost.entries()).isEqualTo(entries);
      CommitResult.Cost onDisk = slowDisks(protocol, n).untilEnded();
      assertThat(Duration.ofNanos(onDisk.nanos())).isEqualTo(Duration.ofMillis(writesInARow));
    }
  }

  private static CommitResult slowDisks(CommitProtocol protocol, int participants) {
    CommitScenario usual = CommitScenario.of(protocol, participants);
    return CommitSimulation.run(
        new CommitScenario(
            protocol,
            usual.votes(),
            usual.resources(),
            usual.faults(),
            usual.randomFaults(),
            Duration.ZERO,
            Duration.ofMillis(1),
            usual.seed()));
  }
}
