package io.quorate.checker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Limit;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.transaction.Step.Kind;
import io.quorate.checker.transaction.TransactionHistory.Outcome;
import io.quorate.testsupport.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// All levels against [BruteForce].
class TransactionalTest {
  private static final Limit LIMIT = new Limit(Duration.ofSeconds(20), 100_000_000);
  private static final int HISTORIES = Effort.amount(200, 5_000);

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"WRITE", "APPEND"})
  void small_histories_are_judged_right(Kind write) {
    RandomGenerator random =
        RandomGeneratorFactory.of("L64X128MixRandom").create(Effort.firstSeed(11));
    for (int i = 0; i < HISTORIES; i++) {
      SmallHistory history = SmallHistory.of(write, 2 + random.nextInt(3), random);
      for (Isolation level : Isolation.values()) {
        boolean allowed = BruteForce.allows(level, history.transactions());
        Verdict verdict = new Transactional(level).check(history.history(), LIMIT);
        assertThat(verdict).isNotInstanceOf(Verdict.Undecided.class);
        assertThat(verdict instanceof Verdict.Holds)
            .as("%s: %s is %s", level.word(), history.transactions(), verdict)
            .isEqualTo(allowed);
        if (verdict instanceof Verdict.Holds && level.implies(Isolation.SERIALIZABLE)) {
          requireLegal(new Transactional(level).order(history.history(), LIMIT).orElseThrow());
        }
        if (verdict instanceof Verdict.Violated violated) {
          requireProof(level, violated.counterExample(), history);
        }
      }
    }
  }

  /// Where several transactions wrote the same value, the search chooses one.
  @Test
  void histories_with_repeated_values_are_judged_right() {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(12);
    for (int i = 0; i < HISTORIES; i++) {
      SmallHistory history = SmallHistory.of(Kind.WRITE, 2 + random.nextInt(3), 2, random);
      for (Isolation level : Isolation.values()) {
        if (level.implies(Isolation.SNAPSHOT_ISOLATION)) {
          Verdict verdict = new Transactional(level).check(history.history(), LIMIT);
          assertThat(verdict).isNotInstanceOf(Verdict.Undecided.class);
          assertThat(verdict instanceof Verdict.Holds)
              .as("%s: %s is %s", level.word(), history.transactions(), verdict)
              .isEqualTo(BruteForce.allows(level, history.transactions()));
        }
      }
    }
  }

  /// Many transactions write without reading before, so that the order of their versions is open.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_long_history_of_a_store_with_snapshots_is_decided(boolean timed) {
    TransactionHistory history = new SnapshotStore(timed).run();
    for (Isolation level : Isolation.values()) {
      if (timed || !level.needsRealTime()) {
        Verdict verdict = new Transactional(level).check(history, LIMIT);
        assertThat(verdict instanceof Verdict.Holds)
            .as("%s: %s", level.word(), verdict)
            .isEqualTo(Isolation.STRONG_SNAPSHOT_ISOLATION.implies(level));
        assertThat(new Transactional(level).order(history, LIMIT).isPresent())
            .isEqualTo(verdict instanceof Verdict.Holds);
      }
    }
  }

  /// The example violates the level by itself, if other transactions wrote the values that it has
  /// read from elsewhere.
  private static void requireProof(Isolation level, CounterExample example, SmallHistory history) {
    if (example.why().contains("nobody wrote") || example.why().contains("that wrote it failed")) {
      return;
    }
    assertThat(example.why())
        .as("%s: %s of %s", level.word(), example, history.transactions())
        .doesNotContain("No order");
    List<SmallTransaction> all = new ArrayList<>();
    for (Operation each : example.operations()) {
      all.add(
          new SmallTransaction(
              each.process(),
              steps(each.pending() ? each.argument() : each.result()),
              each.pending() ? Outcome.UNKNOWN : Outcome.COMMITTED,
              each.call(),
              each.answer()));
    }
    Set<Step> written = new LinkedHashSet<>(SmallTransaction.writes(all));
    for (Step write : SmallTransaction.writes(history.transactions())) {
      if (written.add(write) && SmallTransaction.isRead(write, all)) {
        all.add(
            new SmallTransaction(
                100 + all.size(),
                List.of(write),
                Outcome.UNKNOWN,
                all.size() - 100,
                Operation.NEVER));
      }
    }
    assertThat(BruteForce.allows(level, all))
        .as("%s allows the counter-example %s of %s", level.word(), example, history.transactions())
        .isFalse();
  }

  /// The transactions are possible one after the other.
  private static void requireLegal(List<Operation> order) {
    List<SmallTransaction> all = new ArrayList<>();
    for (Operation each : order) {
      int place = all.size();
      all.add(
          new SmallTransaction(
              0,
              steps(each.pending() ? each.argument() : each.result()),
              each.pending() ? Outcome.UNKNOWN : Outcome.COMMITTED,
              2 * place,
              2 * place + 1));
    }
    assertThat(BruteForce.allows(Isolation.STRICT_SERIALIZABLE, all)).as("%s", order).isTrue();
  }

  private static List<Step> steps(Object value) {
    return ((List<?>) value).stream().map(Step.class::cast).toList();
  }
}
