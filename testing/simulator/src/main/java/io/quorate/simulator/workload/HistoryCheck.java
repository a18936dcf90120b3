package io.quorate.simulator.workload;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.List;

/// Requires that a history satisfies a consistency model.
final class HistoryCheck {
  /// More than any simulation needs, so that the result does not depend on the speed of the
  /// machine.
  private static final Limit LIMIT = new Limit(Duration.ofMinutes(10), 512L << 20);

  private static final int SHOWN_MAX = 10;

  private HistoryCheck() {}

  static void require(Rule rule, Model model, List<Operation> operations) {
    switch (model.check(new History(operations), LIMIT)) {
      case Verdict.Holds() -> {}
      case Verdict.Violated(var example) -> throw rule.broken(inWords(example), example);
      case Verdict.Undecided(var limit, var ordered, var all) ->
          throw rule.broken(
              "the checker did not finish within %s: %d of %d requests are ordered"
                  .formatted(limit, ordered, all));
    }
  }

  private static String inWords(CounterExample example) {
    List<Operation> operations = example.operations();
    List<Operation> last =
        operations.subList(Math.max(0, operations.size() - SHOWN_MAX), operations.size());
    return "%s The last of %d requests:%n%s"
        .formatted(
            example.why(),
            operations.size(),
            new CounterExample(last, example.why()).timeLine().stripTrailing());
  }
}
