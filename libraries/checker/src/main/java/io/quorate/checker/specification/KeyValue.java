package io.quorate.checker.specification;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;

/// A map: `put` of `[key, value]` and `get` of a key, which may be written `key` or `[key, nil]`
/// and answered `value` or `[key, value]`; `cas` of `[key, [expected, new]]` or `[key, expected,
/// new]`. `write` and `read` are other names for `put` and `get`, as in histories that split a
/// register test by keys.
///
/// `append` of `[key, value]` adds a value to the list that the key holds. `get` returns the list
/// then.
///
/// @param initialValue the value of a key that was never written
@API(status = STABLE)
public record KeyValue(Object initialValue, NilResult nil)
    implements Registers<Map<Object, Object>> {
  private static final String CAS = "cas";
  private static final String APPEND = "append";

  @Override
  public Map<Object, Object> initial() {
    return Map.of();
  }

  /// The same map for a history that appends, even if no append took effect: a key holds an empty
  /// list at first.
  public Registers<Map<Object, Object>> withLists() {
    return new KeyValueLists(this);
  }

  /// If some operations append, a key holds an empty list at first.
  @Override
  public Specification<Map<Object, Object>> of(List<Operation> operations) {
    return operations.stream().anyMatch(this::appends) ? new KeyValueLists(this) : this;
  }

  @Override
  public Optional<Map<Object, Object>> apply(Map<Object, Object> state, Operation operation) {
    if (appends(operation)) {
      return new KeyValueLists(this).apply(state, operation);
    }
    Object key = key(operation);
    Access access = access(operation);
    Object value = state.getOrDefault(key, initialValue);
    if (access.observes().filter(observed -> !observed.equals(value)).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(access.writes().map(written -> with(state, key, written)).orElse(state));
  }

  private static Map<Object, Object> with(Map<Object, Object> state, Object key, Object value) {
    Map<Object, Object> copy = new HashMap<>(state);
    copy.put(key, value);
    return copy;
  }

  @Override
  public Access access(Operation operation) {
    if (isGet(operation)) {
      return Register.read(operation, found(operation), nil);
    }
    if (operation.name().equals(CAS)) {
      List<?> swap = swap(operation.argument()).orElseThrow();
      return Access.swap(swap.get(1), swap.get(2));
    }
    return Access.write(Values.pair(operation.argument()).orElseThrow().get(1));
  }

  @Override
  public boolean appends(Operation operation) {
    return operation.name().equals(APPEND);
  }

  /// Key, expected value and new value of a `cas`, if the argument is one of its two forms.
  static Optional<List<?>> swap(Object argument) {
    return argument instanceof List<?> list && list.size() == 3
        ? Optional.of(list)
        : Values.pair(argument)
            .flatMap(keyed ->
                Values.pair(keyed.get(1))
                    .map(swap -> List.of(keyed.get(0), swap.get(0), swap.get(1))));
  }

  @Override
  public Optional<Object> part(Operation operation) {
    return Optional.of(key(operation));
  }

  private static boolean isGet(Operation operation) {
    return operation.name().equals("get") || operation.name().equals("read");
  }

  private static Object key(Operation operation) {
    Object argument = operation.argument();
    if (!isGet(operation)) {
      return ((List<?>) argument).get(0);
    }
    return Values.pair(argument)
        .filter(pair -> pair.get(1) == Nil.NIL)
        .<Object>map(pair -> pair.get(0))
        .orElse(argument);
  }

  private static Object found(Operation operation) {
    Object result = operation.result();
    Optional<List<?>> pair = Values.pair(result);
    return pair.isPresent() && pair.get().get(0).equals(key(operation))
        ? pair.get().get(1)
        : result;
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return switch (operation.name()) {
      case "get", "read" -> Optional.empty();
      case "put", "write", APPEND ->
          Values.objectionToPair(operation.argument(), operation.name(), "[key value]");
      case CAS ->
          swap(operation.argument()).isPresent()
              ? Optional.empty()
              : Optional.of(
                  "the value of cas is %s and not [key [expected new]]"
                      .formatted(operation.argument()));
      default -> Values.unknown(operation, "get, put, cas, append");
    };
  }

  @Override
  public String describe(Map<Object, Object> state) {
    return "holds " + (state.isEmpty() ? initialValue : state);
  }
}
