package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Registers;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The operations on one register near a place of the history, and all operations that write a
/// value that one of the chosen operations observes. If they violate the model, the complete
/// history does, too.
final class Neighbourhood {
  private final Registers<?> registers;
  private final List<Operation> operations;
  private final BitSet chosen = new BitSet();
  private final Set<Object> observed = new HashSet<>();

  private Neighbourhood(Registers<?> registers, List<Operation> operations) {
    this.registers = registers;
    this.operations = operations;
  }

  /// @param reach the greatest distance from the place, in calls and answers
  static List<Operation> of(
      Registers<?> registers, List<Operation> operations, int place, int reach) {
    Neighbourhood part = new Neighbourhood(registers, operations);
    for (int i = 0; i < operations.size(); i++) {
      if (isNear(operations.get(i), place, reach)) {
        part.add(i);
      }
    }
    while (part.addWriters()) {}
    return part.chosen.stream().mapToObj(operations::get).toList();
  }

  private void add(int index) {
    chosen.set(index);
    registers.access(operations.get(index)).observes().ifPresent(observed::add);
  }

  /// Adds the writers of observed values.
  ///
  /// @return whether the added operations observe further values
  private boolean addWriters() {
    int before = observed.size();
    for (int i = chosen.nextClearBit(0); i < operations.size(); i = chosen.nextClearBit(i + 1)) {
      var written = registers.access(operations.get(i)).writes();
      if (written.isPresent() && observed.contains(written.get())) {
        add(i);
      }
    }
    return observed.size() > before;
  }

  private static boolean isNear(Operation operation, int place, int reach) {
    return Math.abs((long) operation.call() - place) <= reach
        || Math.abs((long) operation.answer() - place) <= reach;
  }
}
