package io.quorate.checker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Violations are explained by the order in which processes called a few operations.
class SessionSentencesTest {
  private static final KeyValue MAP = new KeyValue(0, NilResult.ABSENT);

  private final History.Builder history = new History.Builder();

  @Test
  void a_client_that_goes_back_in_time_is_shown_by_four_operations() {
    put(0, "x", 1).put(0, "y", 2).put(0, "x", 3).get(1, "y", 2).get(1, "x", 3).get(1, "x", 1);
    CounterExample example = example(new SessionModel(EnumSet.allOf(SessionGuarantee.class), MAP));
    assertThat(example.operations())
        .extracting(Operation::toString)
        .containsExactly("put [x, 1]", "put [x, 3]", "get x -> 3", "get x -> 1");
    assertThat(example.why())
        .isEqualTo(
            """
            "put [x, 1]" before "put [x, 3]": process 0 called "put [x, 3]" after "put [x, 1]".
            "put [x, 3]" before "put [x, 1]": process 1 called "get x -> 1" after "get x -> 3".
            So "put [x, 1]" would come before itself.\
            """);
  }

  /// The second client has seen 2, which was written by a client that had seen 1.
  @Test
  void a_lost_cause_is_shown_by_the_chain_that_leads_to_it() {
    put(0, "x", 1).get(1, "x", 1).put(1, "y", 2).get(2, "y", 2).get(2, "x", 0);
    CounterExample example = example(new CausalModel(CausalModel.Kind.WEAK, MAP));
    assertThat(example.operations()).hasSize(5);
    assertThat(example.why())
        .isEqualTo(
            "process 2's \"get x -> 0\" comes after \"put [x, 1]\", but returned the initial value:"
                + " process 2 called \"get x -> 0\" after \"get y -> 2\","
                + " and process 1 called \"put [y, 2]\" after \"get x -> 1\".");
  }

  private CounterExample example(Model model) {
    Verdict verdict = model.check(history.build(), Limit.ordinary());
    assertThat(verdict).isInstanceOf(Verdict.Violated.class);
    return ((Verdict.Violated) verdict).counterExample();
  }

  private SessionSentencesTest put(long process, String key, int value) {
    history.call(process, "put", List.of(key, value)).ok(process, "put", Nil.NIL);
    return this;
  }

  private SessionSentencesTest get(long process, String key, int value) {
    history.call(process, "get", key).ok(process, "get", value);
    return this;
  }
}
