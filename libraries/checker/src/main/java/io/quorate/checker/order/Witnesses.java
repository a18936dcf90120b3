package io.quorate.checker.order;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Completes counter-examples that mention pending operations. Such an operation counts only if
/// another one has seen what it wrote.
final class Witnesses {
  private final Registers<?> registers;
  private final List<Operation> all;

  /// @param all the operations of the whole history
  Witnesses(Registers<?> registers, List<Operation> all) {
    this.registers = registers;
    this.all = all;
  }

  CounterExample addTo(CounterExample example) {
    List<Operation> operations = new ArrayList<>(example.operations());
    StringBuilder why = new StringBuilder();
    for (int i = 0; i < operations.size(); i++) {
      Operation pending = operations.get(i);
      if (pending.pending()) {
        List<Operation> witnesses = all.stream().filter(each -> hasSeen(each, pending)).toList();
        witnesses.stream()
            .filter(each -> !each.pending())
            .findFirst()
            .or(() -> witnesses.stream().findFirst())
            .filter(each -> !operations.contains(each))
            .ifPresent(witness -> {
              operations.add(witness);
              why.append("\"%s\" shows that \"%s\" took effect.\n".formatted(witness, pending));
            });
      }
    }
    operations.sort(Comparator.comparingInt(Operation::call));
    return new CounterExample(operations, why + example.why());
  }

  private boolean hasSeen(Operation operation, Operation writer) {
    Access access = registers.access(operation);
    return !operation.equals(writer)
        && access.observes().isPresent()
        && access.observes().equals(registers.access(writer).writes())
        && registers.part(operation).equals(registers.part(writer));
  }
}
