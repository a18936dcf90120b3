package io.quorate.checker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventualTest {
  private final History.Builder history = new History.Builder();

  @Test
  void replicas_may_disagree_until_they_have_settled() {
    put("x", 1).put("x", 2).get("x", 1).get("x", 2).get("x", 1).settled().get("x", 1).get("x", 1);
    assertThat(verdict()).isInstanceOf(Verdict.Holds.class);
  }

  @Test
  void two_reads_that_disagree_afterwards_are_a_violation() {
    put("x", 1).put("x", 2).put("y", 3).settled().get("y", 3).get("x", 1).get("x", 1).get("x", 2);
    assertThat(violation())
        .extracting(Operation::toString)
        .containsExactly("put [x, 1]", "put [x, 2]", "settled -> nil", "get x -> 1", "get x -> 2");
  }

  /// The write may have been on its way for a long time.
  @Test
  void a_write_of_unknown_outcome_may_change_the_value_once() {
    put("x", 1);
    history.call(9, "put", List.of("x", 2)).unknown(9, "put");
    settled().get("x", 1).get("x", 2);
    assertThat(verdict()).isInstanceOf(Verdict.Holds.class);
    get("x", 1);
    assertThat(violation())
        .extracting(Operation::toString)
        .contains("put [x, 2] -> ?", "get x -> 2", "get x -> 1");
  }

  @Test
  void a_lost_write_is_a_violation() {
    put("x", 1).settled().get("x", 0);
    assertThat(violation())
        .extracting(Operation::toString)
        .containsExactly("put [x, 1]", "settled -> nil", "get x -> 0");
  }

  @Test
  void a_value_that_nobody_wrote_is_a_violation() {
    settled().get("x", 7);
    assertThat(violation()).extracting(Operation::toString).contains("get x -> 7");
  }

  @Test
  void the_next_write_ends_the_rest() {
    put("x", 1).settled().get("x", 1).put("x", 2).get("x", 1);
    assertThat(verdict()).isInstanceOf(Verdict.Holds.class);
  }

  @Test
  void a_history_without_reads_after_it_has_settled_is_undecided() {
    put("x", 1).get("x", 7).settled();
    assertThat(verdict()).isInstanceOf(Verdict.Undecided.class);
  }

  private Verdict verdict() {
    return new Eventual(new KeyValue(0, NilResult.ABSENT)).check(history.build(), Limit.ordinary());
  }

  private List<Operation> violation() {
    Verdict verdict = verdict();
    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    return ((Verdict.Violated) verdict).counterExample().operations();
  }

  private EventualTest put(String key, int value) {
    history.call(0, "put", List.of(key, value)).ok(0, "put", Nil.NIL);
    return this;
  }

  private EventualTest get(String key, int value) {
    history.call(1, "get", key).ok(1, "get", value);
    return this;
  }

  private EventualTest settled() {
    history.call(2, "settled", Nil.NIL).ok(2, "settled", Nil.NIL);
    return this;
  }
}
