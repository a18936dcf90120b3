package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.specification.Register;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The reads of one key between a moment at which replicas have settled and the next write.
final class Rest {
  private final Registers<?> registers;
  private final Operation settled;

  /// The writes of the key before, in the order of their calls.
  private final List<Operation> writes;

  private final List<Operation> reads = new ArrayList<>();

  private Rest(Registers<?> registers, Operation settled, List<Operation> writes) {
    this.registers = registers;
    this.settled = settled;
    this.writes = writes;
  }

  /// @param operations on one key, in the order of their calls
  /// @param settled moments, in their order
  static List<Rest> of(
      Registers<?> registers, List<Operation> operations, List<Operation> settled) {
    List<Operation> writes =
        operations.stream().filter(each -> !registers.readsOnly(each)).toList();
    List<Rest> rests = new ArrayList<>();
    for (Operation moment : settled) {
      List<Operation> before = writes.stream().filter(each -> each.call() < moment.call()).toList();
      int from =
          Stream.concat(Stream.of(moment), before.stream())
              .filter(each -> !each.pending())
              .mapToInt(Operation::answer)
              .max()
              .orElse(moment.call());
      int until =
          before.size() == writes.size() ? Operation.NEVER : writes.get(before.size()).call();
      Rest rest = new Rest(registers, moment, before);
      operations.stream()
          .filter(each -> each.call() > from && each.answer() < until)
          .filter(each -> registers.access(each).observes().isPresent())
          .forEach(rest.reads::add);
      if (!rest.reads.isEmpty()) {
        rests.add(rest);
      }
    }
    return rests;
  }

  /// Tries each value as the one on which the replicas have agreed.
  Optional<CounterExample> violation(Limit limit) {
    Set<Object> values = new LinkedHashSet<>();
    reads.forEach(each -> values.add(value(each)));
    Optional<CounterExample> first = Optional.empty();
    for (Object value : values) {
      Optional<CounterExample> violation = violation(value, limit);
      if (violation.isEmpty()) {
        return Optional.empty();
      }
      first = first.or(() -> violation);
    }
    return first;
  }

  private Object value(Operation read) {
    return registers.access(read).observes().orElseThrow();
  }

  private Optional<CounterExample> violation(Object agreed, Limit limit) {
    Operation first =
        reads.stream().filter(each -> value(each).equals(agreed)).findFirst().orElseThrow();
    Optional<Operation> writer = writer(agreed);
    if (writer.isEmpty()) {
      Optional<Operation> lost = writes.stream().filter(each -> !each.pending()).findFirst();
      if (lost.isPresent() || !agreed.equals(registers.initialValue())) {
        return Optional.of(
            example(
                Stream.concat(Stream.of(first), lost.stream()),
                "\"%s\" returned %s after %s, but %s."
                    .formatted(
                        first,
                        agreed,
                        settled.name(),
                        agreed.equals(registers.initialValue())
                            ? "the key was written before"
                            : "no operation wrote that, or only a failed one")));
      }
    }
    List<Operation> after = new ArrayList<>();
    writes.stream().filter(Operation::pending).map(this::asWrite).forEach(after::add);
    reads.stream().map(each -> renamed(each, "read", Nil.NIL, value(each))).forEach(after::add);
    after.sort(Comparator.comparingInt(Operation::call));
    Verdict verdict =
        new Linearizable(new Register(agreed, NilResult.ABSENT, true))
            .check(new History(after), limit);
    return verdict instanceof Verdict.Violated violated
        ? Optional.of(disagreement(first, violated.counterExample().operations()))
        : Optional.empty();
  }

  private Optional<Operation> writer(Object value) {
    return writes.stream()
        .filter(each -> registers.access(each).writes().equals(Optional.of(value)))
        .findFirst();
  }

  private Operation asWrite(Operation pending) {
    Access access = registers.access(pending);
    Object value = access.writes().orElseThrow();
    return access
        .observes()
        .map(expected -> renamed(pending, "cas", List.of(expected, value), Nil.NIL))
        .orElseGet(() -> renamed(pending, "write", value, Nil.NIL));
  }

  private static Operation renamed(
      Operation operation, String name, Object argument, Object result) {
    return new Operation(
        operation.process(), name, argument, result, operation.call(), operation.answer());
  }

  /// @param others operations after which the key cannot return what the first read has returned
  private CounterExample disagreement(Operation first, List<Operation> others) {
    Set<Integer> calls = others.stream().map(Operation::call).collect(Collectors.toSet());
    List<Operation> some =
        Stream.concat(writes.stream(), reads.stream())
            .filter(each -> calls.contains(each.call()))
            .toList();
    Operation last = some.get(some.size() - 1);
    return example(
        Stream.concat(
            Stream.of(first),
            Stream.concat(
                some.stream(),
                Stream.concat(Stream.of(first), some.stream())
                    .filter(each -> !each.pending())
                    .flatMap(each -> writer(value(each)).stream()))),
        "\"%s\" and \"%s\" disagree after %s, although no write came between them."
            .formatted(first, last, settled.name()));
  }

  private CounterExample example(Stream<Operation> operations, String why) {
    return new CounterExample(
        Stream.concat(Stream.of(settled), operations)
            .distinct()
            .sorted(Comparator.comparingInt(Operation::call))
            .toList(),
        why);
  }
}
