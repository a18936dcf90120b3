package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Registers.Place;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Tells which histories of lists the core for transactions can decide.
final class Lists {
  private Lists() {}

  static boolean areIn(List<Operation> operations, Registers<?> registers) {
    return operations.stream().anyMatch(registers::appends);
  }

  /// Whether a read does not show which operations made its list: a value was appended twice, or
  /// the key was also written in another way.
  static boolean areAmbiguous(List<Operation> operations, Registers<?> registers) {
    Set<Place> appended = new HashSet<>();
    Set<Optional<Object>> lists = new HashSet<>();
    for (Operation each : operations) {
      if (registers.appends(each)) {
        Object value = registers.access(each).writes().orElseThrow();
        lists.add(registers.part(each));
        if (!appended.add(new Place(registers.part(each), value))) {
          return true;
        }
      }
    }
    return operations.stream()
        .filter(each -> !registers.appends(each) && !registers.readsOnly(each))
        .anyMatch(each -> lists.contains(registers.part(each)));
  }
}
