package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Operation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apiguardian.api.API;

/// The sequential behaviour of an object: its answers if operations run one after the other.
///
/// [#initial] and [#apply] are required. The other methods make searches faster and
/// counter-examples smaller.
///
/// @param <S> its states: immutable, with equality
@API(status = STABLE)
public interface Specification<S> {
  S initial();

  /// The state after an operation, or nothing if the operation is not possible in this state or
  /// would have another answer. A pending operation may have any answer.
  Optional<S> apply(S state, Operation operation);

  /// The specification for a history. What an object holds at first can depend on the operations
  /// that it has.
  default Specification<S> of(List<Operation> operations) {
    return this;
  }

  /// Whether the operation never changes the state.
  default boolean readsOnly(Operation operation) {
    return false;
  }

  /// Whether the operation is possible only in the initial state. Then the operations before it do
  /// not influence those after it.
  default boolean needsInitialState(Operation operation) {
    return false;
  }

  /// The independent part of the object that the operation concerns, such as a key, if it concerns
  /// only one. Operations on different parts must not influence each other.
  default Optional<Object> part(Operation operation) {
    return Optional.empty();
  }

  /// The reason why the operation is not valid for this object, if it is not. It may not have an
  /// answer yet.
  default Optional<String> objection(Operation operation) {
    return Optional.empty();
  }

  /// Removes some operations, and all others whose answers depend on them. If `all` has a legal
  /// order, the result must have one, too. Nothing if that is not possible. Pending operations may
  /// be part of an order or not, as always.
  ///
  /// @param all in the order of their calls, and so is the result
  default Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    return gone.stream().allMatch(this::readsOnly)
        ? Optional.of(all.stream().filter(each -> !gone.contains(each)).toList())
        : Optional.empty();
  }

  /// The state as the end of a sentence: "... holds 3".
  default String describe(S state) {
    return "is " + state;
  }
}
