package io.quorate.histories;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Registers.Place;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds out what registers held at first. Systems begin with 0, with nothing, or with the data of
/// an earlier test, and files do not say so.
final class InitialValue {
  private InitialValue() {}

  /// The only value that was observed before anybody could have written it. Nothing if there is
  /// none, or if there are several: then no initial value explains the history.
  static Optional<Object> of(List<Operation> operations, Registers<?> registers) {
    Map<Place, Integer> firstWrites = new HashMap<>();
    for (Operation each : operations) {
      registers
          .access(each)
          .writes()
          .ifPresent(value ->
              firstWrites.putIfAbsent(new Place(registers.part(each), value), each.call()));
    }
    Set<Object> unwritten = new HashSet<>();
    for (Operation each : operations) {
      registers
          .access(each)
          .observes()
          .filter(value ->
              firstWrites.getOrDefault(new Place(registers.part(each), value), Operation.NEVER)
                  >= each.answer())
          .ifPresent(unwritten::add);
    }
    return unwritten.size() == 1 ? Optional.of(unwritten.iterator().next()) : Optional.empty();
  }
}
