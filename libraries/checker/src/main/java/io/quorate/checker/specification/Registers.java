package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apiguardian.api.API;

/// Objects whose independent parts are registers. Each operation observes the value of one
/// register, or writes it, or both. The checker has a much faster search for these objects.
///
/// @param <S> the states of all registers together
@API(status = STABLE)
public interface Registers<S> extends Specification<S> {
  /// The value that each register holds at the beginning.
  Object initialValue();

  /// The effect of the operation on the register that [#part] names, or on the only one.
  Access access(Operation operation);

  /// Whether the operation appends the value that it writes to a list. All reads of this register
  /// return lists then.
  default boolean appends(Operation operation) {
    return false;
  }

  @Override
  default boolean readsOnly(Operation operation) {
    return access(operation).writes().isEmpty();
  }

  /// If a write is removed, all operations that observe its value are removed, too. The register
  /// then holds an older value for some time, and no remaining operation observes that. If one of
  /// these operations also writes, the write cannot be removed.
  @Override
  default Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    Set<Place> unwritten = new HashSet<>();
    for (Operation each : gone) {
      access(each).writes().ifPresent(value -> unwritten.add(new Place(part(each), value)));
    }
    List<Operation> rest =
        all.stream()
            .filter(each -> !gone.contains(each))
            .filter(each -> !readsOnly(each) || !observesOneOf(unwritten, each))
            .toList();
    return rest.stream().anyMatch(each -> observesOneOf(unwritten, each))
        ? Optional.empty()
        : Optional.of(rest);
  }

  private boolean observesOneOf(Set<Place> places, Operation operation) {
    return access(operation)
        .observes()
        .filter(value -> places.contains(new Place(part(operation), value)))
        .isPresent();
  }

  /// A value in a register.
  record Place(Optional<Object> part, Object value) {}
}
