package io.quorate.checker.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.Specification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Each independent part of an object gets a share of the time.
class TimeSliceTest {
  private static final Limit LIMIT = new Limit(Duration.ofMillis(600), 1L << 40);

  /// A log for each name. Overlapping additions can have very many orders.
  private record Logs() implements Specification<List<Object>> {
    @Override
    public List<Object> initial() {
      return List.of();
    }

    @Override
    public Optional<List<Object>> apply(List<Object> state, Operation operation) {
      if (operation.name().startsWith("length")) {
        return operation.result().equals(state.size()) ? Optional.of(state) : Optional.empty();
      }
      List<Object> longer = new ArrayList<>(state);
      longer.add(operation.argument());
      return Optional.of(longer);
    }

    @Override
    public Optional<Object> part(Operation operation) {
      return Optional.of(operation.name().split(" ")[1]);
    }
  }

  private final History.Builder history = new History.Builder();

  @Test
  void a_hard_part_does_not_hide_the_violation_of_a_later_one() {
    addHardPart();
    history.call(0, "length easy", Nil.NIL).ok(0, "length easy", 1);
    Verdict verdict = new Linearizable(new Logs()).check(history.build(), LIMIT);
    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    CounterExample example = ((Verdict.Violated) verdict).counterExample();
    assertThat(example.operations()).extracting(Operation::name).containsExactly("length easy");
  }

  @Test
  void the_limit_is_that_of_all_parts_together() {
    addHardPart();
    history.call(0, "length easy", Nil.NIL).ok(0, "length easy", 0);
    long start = System.nanoTime();
    Verdict verdict = new Linearizable(new Logs()).check(history.build(), LIMIT);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(LIMIT.time());
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Undecided.class,
            undecided -> {
              assertThat(undecided.limit()).isEqualTo("the time limit of 0.6 s");
              assertThat(undecided.ordered()).isBetween(1, 15);
              assertThat(undecided.operations()).isEqualTo(16);
            });
  }

  private void addHardPart() {
    for (int i = 1; i < 15; i++) {
      history.call(i, "add hard", i);
    }
    for (int i = 1; i < 15; i++) {
      history.ok(i, "add hard", i);
    }
    history.call(1, "length hard", Nil.NIL).ok(1, "length hard", 0);
  }
}
