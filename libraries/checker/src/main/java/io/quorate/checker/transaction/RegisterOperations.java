package io.quorate.checker.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.checker.Limit;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.transaction.Judge.Judgement;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;

/// Operations on registers as transactions of one or two steps.
///
/// Sequential consistency is strong session serializability then, and linearizability is strict
/// serializability. This is much faster than a search through states if most values are written
/// once to a register.
@API(status = INTERNAL)
public final class RegisterOperations {
  private final TransactionHistory history;
  private final Map<Integer, Operation> operations = new HashMap<>();
  private final Judge judge;

  private RegisterOperations(
      Registers<?> registers, List<Operation> operations, boolean realTime, Limit limit) {
    history = TransactionHistory.of(registers, operations);
    operations.forEach(each -> this.operations.put(each.call(), each));
    judge =
        new Judge(
            realTime ? Isolation.STRICT_SERIALIZABLE : Isolation.STRONG_SESSION_SERIALIZABLE,
            limit);
  }

  /// @param operations in the order of their calls
  /// @param realTime whether the order has to respect time, not only the order of each process
  public static Verdict check(
      Registers<?> registers, List<Operation> operations, boolean realTime, Limit limit) {
    RegisterOperations all = new RegisterOperations(registers, operations, realTime, limit);
    Judgement judgement = all.judge.judge(all.history);
    if (judgement instanceof Judgement.Forbidden forbidden) {
      Explanation why = forbidden.why();
      return new Verdict.Violated(
          why.counterExample(
              (transaction, steps) -> all.operation(why.call(transaction)),
              RegisterOperations::name));
    }
    return judgement instanceof Judgement.Open open
        ? new Verdict.Undecided(open.limit(), 0, operations.size())
        : new Verdict.Holds();
  }

  /// An order of the operations that proves that [#check] holds, if it does.
  ///
  /// @param operations in the order of their calls
  /// @param realTime whether the order has to respect time, not only the order of each process
  public static Optional<List<Operation>> order(
      Registers<?> registers, List<Operation> operations, boolean realTime, Limit limit) {
    RegisterOperations all = new RegisterOperations(registers, operations, realTime, limit);
    return all.judge.judge(all.history) instanceof Judgement.Allowed allowed
        ? Optional.of(allowed.order().operations(each -> all.operation(all.history.call[each])))
        : Optional.empty();
  }

  static Object key(Registers<?> registers, Operation operation) {
    return registers.part(operation).orElse("the register");
  }

  /// What an operation does, as steps.
  static List<Step> steps(Registers<?> registers, Operation operation) {
    Access access = registers.access(operation);
    Object key = key(registers, operation);
    List<Step> steps = new ArrayList<>();
    access.observes().ifPresent(value -> steps.add(Step.read(key, value)));
    if (!access.writes().equals(access.observes())) {
      Kind kind = registers.appends(operation) ? Kind.APPEND : Kind.WRITE;
      access.writes().ifPresent(value -> steps.add(new Step(kind, key, value)));
    }
    return steps;
  }

  /// The text of an operation, with its process if others have the same text.
  private static String name(List<Operation> operations, int index) {
    Operation operation = operations.get(index);
    String text = operation.toString();
    return operations.stream().filter(each -> each.toString().equals(text)).count() == 1
        ? "\"%s\"".formatted(text)
        : "\"%s\" of process %d".formatted(text, operation.process());
  }

  private Operation operation(int call) {
    Operation operation = operations.get(call);
    if (operation == null) {
      throw new IllegalStateException("no operation was called at " + call);
    }
    return operation;
  }
}
