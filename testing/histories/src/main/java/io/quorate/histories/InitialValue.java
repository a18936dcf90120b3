package io.quorate.histories;

import io.quorate.checker.Nil;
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
  /// Histories may write these again, to reset or to delete a register.
  private static final Set<Object> USUAL = Set.of(0L, Nil.NIL);

  /// The first call that tried to write each value, even if it failed.
  private final Map<Place, Integer> firstWrites = new HashMap<>();

  /// Notes a call, whatever its outcome will be. Calls come in their order.
  void called(Operation call, Registers<?> registers) {
    registers
        .access(call)
        .writes()
        .ifPresent(
            value -> firstWrites.putIfAbsent(new Place(registers.part(call), value), call.call()));
  }

  /// The only value that was observed and that no operation tried to write: any other would excuse
  /// a dirty read, or a read from the future. A usual value also counts if it was observed before
  /// the first attempt to write it. Nothing if there is no such value, or if there are several.
  Optional<Object> of(List<Operation> operations, Registers<?> registers) {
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
    firstWrites.keySet().stream()
        .map(Place::value)
        .filter(value -> !USUAL.contains(value))
        .forEach(unwritten::remove);
    return unwritten.size() == 1 ? Optional.of(unwritten.iterator().next()) : Optional.empty();
  }
}
