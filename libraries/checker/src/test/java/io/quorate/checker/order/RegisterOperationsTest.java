package io.quorate.checker.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.SmallHistories.Deed;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.specification.Register;
import io.quorate.checker.transaction.RegisterOperations;
import io.quorate.testsupport.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Operations on registers as transactions, against [BruteForce].
class RegisterOperationsTest {
  private static final Limit LIMIT = new Limit(Duration.ofSeconds(20), 100_000_000);
  private static final int HISTORIES = Effort.amount(300, 5_000);
  private static final Register REGISTER = new Register(0, NilResult.ABSENT, true);

  @Test
  void every_history_of_three_operations_is_judged_right() {
    for (int size = 0; size <= 3; size++) {
      SmallHistories.forEachOverlap(
          SmallHistories.casRegister(1), size, history -> judge(history, true));
      SmallHistories.forEachProgram(
          SmallHistories.casRegister(1), 2, size, history -> judge(history, false));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void random_histories_are_judged_right(boolean realTime) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(3);
    List<Deed> deeds = SmallHistories.register(4);
    int undecided = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history =
          SmallHistories.random(deeds, 2 + random.nextInt(3), 4 + random.nextInt(4), random);
      undecided += judge(history, realTime) ? 0 : 1;
    }
    assertThat(undecided).isZero();
  }

  /// False if the history is undecided.
  private static boolean judge(History history, boolean realTime) {
    List<Operation> all = history.operations();
    Verdict verdict = RegisterOperations.check(REGISTER, all, realTime, LIMIT);
    if (verdict instanceof Verdict.Undecided) {
      return false;
    }
    boolean allowed = isAllowed(history, realTime);
    assertThat(verdict instanceof Verdict.Holds).as("%s is %s", all, verdict).isEqualTo(allowed);
    Optional<List<Operation>> order = RegisterOperations.order(REGISTER, all, realTime, LIMIT);
    assertThat(order.isPresent()).isEqualTo(allowed);
    order.ifPresent(found -> assertThat(isLegal(found)).as("%s", found).isTrue());
    if (verdict instanceof Verdict.Violated violated) {
      List<Operation> few = violated.counterExample().operations();
      assertThat(isAllowed(new History(few), realTime)).as("%s of %s", violated, all).isFalse();
    }
    return true;
  }

  private static boolean isAllowed(History history, boolean realTime) {
    return realTime
        ? BruteForce.isLinearizable(REGISTER, history)
        : BruteForce.isSequential(REGISTER, history);
  }

  /// Whether the operations are possible in this order.
  private static boolean isLegal(List<Operation> order) {
    List<Operation> one = new ArrayList<>();
    for (int i = 0; i < order.size(); i++) {
      Operation each = order.get(i);
      one.add(new Operation(0, each.name(), each.argument(), each.result(), 2 * i, 2 * i + 1));
    }
    return BruteForce.isLinearizable(REGISTER, new History(one));
  }
}
