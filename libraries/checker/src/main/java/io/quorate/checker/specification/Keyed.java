package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apiguardian.api.API;

/// One object for each key, as in histories that split a test by keys: each value is `[key value]`,
/// where `value` is what the object alone would have.
///
/// @param object the behaviour of each object
/// @param <S> the states of one object
@API(status = STABLE)
public record Keyed<S>(Specification<S> object) implements Specification<Map<Object, S>> {
  /// Operations whose value is `nil` without a key.
  private static final Set<String> WITHOUT_VALUE =
      Set.of("read", "dequeue", "drain", "acquire", "release");

  /// Whether a history has a key in each value. An object without keys can contain pairs, too, but
  /// nobody asks it for `[key nil]`.
  public static boolean isKeyed(List<Operation> operations) {
    return operations.stream().anyMatch(each -> WITHOUT_VALUE.contains(each.name()))
        && operations.stream()
            .allMatch(each ->
                Values.pair(each.argument())
                    .filter(pair -> pair.get(1) == Nil.NIL || !WITHOUT_VALUE.contains(each.name()))
                    .isPresent());
  }

  @Override
  public Map<Object, S> initial() {
    return Map.of();
  }

  @Override
  public Optional<Map<Object, S>> apply(Map<Object, S> state, Operation operation) {
    Object key = key(operation);
    S before = state.containsKey(key) ? state.get(key) : object.initial();
    return object
        .apply(before, withoutKey(operation))
        .map(after -> {
          if (after.equals(before)) {
            return state;
          }
          Map<Object, S> changed = new HashMap<>(state);
          changed.put(key, after);
          return changed;
        });
  }

  /// The key of an operation.
  public static Object key(Operation operation) {
    return Values.pair(operation.argument()).orElseThrow().get(0);
  }

  private static Operation withoutKey(Operation operation) {
    Object key = key(operation);
    Object argument = Values.pair(operation.argument()).orElseThrow().get(1);
    Object result =
        Values.pair(operation.result())
            .filter(pair -> pair.get(0).equals(key))
            .<Object>map(pair -> pair.get(1))
            .orElse(operation.result());
    return new Operation(
        operation.process(),
        operation.name(),
        argument,
        result,
        operation.call(),
        operation.answer());
  }

  private static Operation withKey(Object key, Operation operation) {
    return new Operation(
        operation.process(),
        operation.name(),
        List.of(key, operation.argument()),
        List.of(key, operation.result()),
        operation.call(),
        operation.answer());
  }

  @Override
  public boolean readsOnly(Operation operation) {
    return object.readsOnly(withoutKey(operation));
  }

  @Override
  public Optional<Object> part(Operation operation) {
    return Optional.of(key(operation));
  }

  @Override
  public Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    Set<Operation> goneAlone = new HashSet<>(withoutKeys(List.copyOf(gone)));
    return forEachKey(all, alone -> object.without(alone, goneAlone));
  }

  /// The operations as those of a single object.
  public static List<Operation> withoutKeys(List<Operation> operations) {
    return operations.stream().map(Keyed::withoutKey).toList();
  }

  /// Replaces the operations on each object.
  ///
  /// @param change gets and returns operations without keys; nothing if it is not possible
  public static Optional<List<Operation>> forEachKey(
      List<Operation> all, Function<List<Operation>, Optional<List<Operation>>> change) {
    Map<Object, List<Operation>> byKey = new LinkedHashMap<>();
    all.forEach(each -> byKey.computeIfAbsent(key(each), absent -> new ArrayList<>()).add(each));
    List<Operation> changed = new ArrayList<>();
    for (Map.Entry<Object, List<Operation>> entry : byKey.entrySet()) {
      Optional<List<Operation>> alone = change.apply(withoutKeys(entry.getValue()));
      if (alone.isEmpty()) {
        return Optional.empty();
      }
      alone.get().forEach(each -> changed.add(withKey(entry.getKey(), each)));
    }
    changed.sort(Comparator.comparingInt(Operation::call));
    return Optional.of(changed);
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return Values.objectionToPair(operation.argument(), operation.name(), "[key value]")
        .or(() -> object.objection(withoutKey(operation)));
  }

  @Override
  public String describe(Map<Object, S> state) {
    return state.isEmpty() ? object.describe(object.initial()) : "has the states " + state;
  }
}
