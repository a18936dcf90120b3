package io.quorate.checker.order;

import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Collects operations with the moments at which they take effect.
///
/// Such a moment is the place of a call, and is never later than the answer of the operation. So
/// the order of the moments respects time.
final class Linearization {
  private final List<Effect> effects = new ArrayList<>();

  private record Effect(Operation operation, int moment) {}

  /// @param moment a place between the call and the answer of the operation
  void add(Operation operation, int moment) {
    effects.add(new Effect(operation, moment));
  }

  /// Adds operations that are in a legal order. Each takes effect as early as possible.
  void addAll(List<Operation> ordered) {
    int moment = -1;
    for (Operation each : ordered) {
      moment = Math.max(moment, each.call());
      add(each, moment);
    }
  }

  /// All operations in the order of their moments. Operations with the same moment keep the order
  /// in which they were added.
  List<Operation> operations() {
    effects.sort(Comparator.comparingInt(Effect::moment));
    return effects.stream().map(Effect::operation).toList();
  }
}
