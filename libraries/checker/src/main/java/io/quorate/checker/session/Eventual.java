package io.quorate.checker.session;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;

/// Eventual consistency of registers: when no more writes come, all reads of a key return the same
/// value, which was written. If a key was written, this is not its initial value.
///
/// Replicas need some time until they agree, and only the recorder of a history knows when it has
/// passed. So the history contains an operation named `settled` at that moment. The model looks at
/// the reads from there to the next write of the same key. Pending writes may still take effect
/// then, each of them once. A history without such reads is undecided.
@API(status = STABLE)
public record Eventual(Registers<?> registers) implements Model {
  /// The name of the operation after which replicas agree.
  public static final String SETTLED = "settled";

  @Override
  public Optional<String> objection(Operation operation) {
    return isSettled(operation) ? Optional.empty() : Observations.objection(registers, operation);
  }

  static boolean isSettled(Operation operation) {
    return operation.name().equals(SETTLED);
  }

  @Override
  public Verdict check(History history, Limit limit) {
    List<Operation> settled = history.operations().stream().filter(Eventual::isSettled).toList();
    Map<Object, List<Operation>> keys = new LinkedHashMap<>();
    for (Operation each : history.operations()) {
      if (!isSettled(each)) {
        Object key = registers.part(each).orElse(Nil.NIL);
        keys.computeIfAbsent(key, absent -> new ArrayList<>()).add(each);
      }
    }
    boolean hasReads = false;
    for (List<Operation> operations : keys.values()) {
      for (Rest each : Rest.of(registers, operations, settled)) {
        hasReads = true;
        Optional<CounterExample> violation = each.violation(limit);
        if (violation.isPresent()) {
          return new Verdict.Violated(violation.get());
        }
      }
    }
    int all = history.operations().size() - settled.size();
    return hasReads
        ? new Verdict.Holds()
        : new Verdict.Undecided(
            "the end of the history without a read between an operation named %s and the next write"
                .formatted(SETTLED),
            0,
            all);
  }
}
