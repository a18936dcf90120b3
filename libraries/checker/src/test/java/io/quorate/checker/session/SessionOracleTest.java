package io.quorate.checker.session;

import static io.quorate.checker.session.SessionGuarantee.MONOTONIC_READS;
import static io.quorate.checker.session.SessionGuarantee.READ_YOUR_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.order.Sequential;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import io.quorate.testsupport.Effort;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// The session models against [BruteForce].
class SessionOracleTest {
  private static final int RANDOM = Effort.amount(1_000, 4_000) * Effort.timeFactor();
  private static final KeyValue MAP = new KeyValue(0, NilResult.ABSENT);

  /// All sets of guarantees but the empty one.
  static Stream<Set<SessionGuarantee>> guarantees() {
    return IntStream.range(1, 1 << SessionGuarantee.values().length)
        .mapToObj(bits -> {
          Set<SessionGuarantee> guarantees = EnumSet.noneOf(SessionGuarantee.class);
          for (SessionGuarantee each : SessionGuarantee.values()) {
            if ((bits & (1 << each.ordinal())) != 0) {
              guarantees.add(each);
            }
          }
          return guarantees;
        });
  }

  @ParameterizedTest
  @MethodSource("guarantees")
  void random_histories_are_judged_right(Set<SessionGuarantee> guarantees) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(11);
    Model model = new SessionModel(guarantees, MAP);
    BruteForce reference = new BruteForce(MAP, events -> BruteForce.guarantees(guarantees, events));
    for (int i = 0; i < RANDOM; i++) {
      judge(model, reference, random(random, i % 4 == 0));
    }
  }

  @ParameterizedTest
  @EnumSource(CausalModel.Kind.class)
  void random_histories_are_judged_right_for_causal_models(CausalModel.Kind kind) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(13);
    Model model = new CausalModel(kind, MAP);
    BruteForce reference =
        new BruteForce(
            MAP,
            events ->
                kind == CausalModel.Kind.PRAM
                    ? BruteForce.pram(events)
                    : BruteForce.causal(kind, events));
    for (int i = 0; i < RANDOM; i++) {
      judge(model, reference, random(random, i % 4 == 0));
    }
  }

  /// Each pair is a stronger and a weaker model.
  @Test
  void what_a_model_allows_is_allowed_by_the_weaker_ones() {
    Model linearizable = new Linearizable(MAP);
    Model sequential = new Sequential(MAP);
    Model memory = new CausalModel(CausalModel.Kind.MEMORY, MAP);
    Model weak = new CausalModel(CausalModel.Kind.WEAK, MAP);
    Model convergent = new SessionModel(EnumSet.allOf(SessionGuarantee.class), MAP);
    Model pram = new CausalModel(CausalModel.Kind.PRAM, MAP);
    Model readYourWrites = new SessionModel(EnumSet.of(READ_YOUR_WRITES), MAP);
    Model monotonicReads = new SessionModel(EnumSet.of(MONOTONIC_READS), MAP);
    List<List<Model>> pairs =
        List.of(
            List.of(linearizable, sequential),
            List.of(sequential, memory),
            List.of(sequential, convergent),
            List.of(memory, weak),
            List.of(convergent, weak),
            List.of(memory, pram),
            List.of(convergent, readYourWrites),
            List.of(convergent, monotonicReads));
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(17);
    for (int i = 0; i < RANDOM; i++) {
      History history = random(random, false);
      Map<Model, Verdict> verdicts = new HashMap<>();
      for (List<Model> pair : pairs) {
        pair.forEach(each ->
            verdicts.computeIfAbsent(each, model -> model.check(history, Limit.ordinary())));
        if (verdicts.get(pair.get(0)) instanceof Verdict.Holds) {
          assertThat(verdicts.get(pair.get(1)))
              .as("%s%n%s", pair, lines(history))
              .isInstanceOf(Verdict.Holds.class);
        }
      }
    }
  }

  private static void judge(Model model, BruteForce reference, History history) {
    Verdict verdict = model.check(history, Limit.ordinary());
    boolean allowed = reference.allows(history);
    assertThat(verdict instanceof Verdict.Holds).as("%s", lines(history)).isEqualTo(allowed);
    if (verdict instanceof Verdict.Violated violated) {
      History few = new History(violated.counterExample().operations());
      assertThat(reference.allows(few))
          .as("%s%nof%n%s%n%s", lines(few), lines(history), violated.counterExample().why())
          .isFalse();
    }
  }

  static String lines(History history) {
    StringBuilder text = new StringBuilder();
    history.operations().forEach(each -> text.append("%n%d: %s".formatted(each.process(), each)));
    return text.toString();
  }

  /// Up to nine operations on two keys. Most values are written once.
  static History random(RandomGenerator random, boolean repeats) {
    int size = 3 + random.nextInt(6);
    int processes = 2 + random.nextInt(2);
    List<String> keys = random.nextInt(3) == 0 ? List.of("x") : List.of("x", "y");
    List<Operation> operations = new ArrayList<>();
    boolean[] crashed = new boolean[processes];
    int written = 0;
    for (int i = 0; i < size; i++) {
      int process = random.nextInt(processes);
      if (crashed[process]) {
        continue;
      }
      String key = keys.get(random.nextInt(keys.size()));
      int kind = random.nextInt(10);
      crashed[process] = random.nextInt(8) == 0;
      int answer = crashed[process] ? Operation.NEVER : 2 * i + 1;
      Object value = repeats ? 1 + random.nextInt(2) : ++written;
      if (kind < 5) {
        Object found = random.nextInt(Math.max(2, Math.min(4, size / 2)));
        operations.add(
            new Operation(process, "get", key, crashed[process] ? Nil.NIL : found, 2 * i, answer));
      } else if (kind < 9) {
        operations.add(new Operation(process, "put", List.of(key, value), Nil.NIL, 2 * i, answer));
      } else {
        operations.add(
            new Operation(
                process, "cas", List.of(key, random.nextInt(3), value), Nil.NIL, 2 * i, answer));
      }
    }
    return new History(operations);
  }
}
