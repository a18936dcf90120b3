package io.quorate.checker.specification;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A [KeyValue] in a history that appends to some keys. A key holds nothing at first. Tools record
/// that as `nil`, as an empty list, or as the initial value.
record KeyValueLists(KeyValue map) implements Registers<Map<Object, Object>> {
  @Override
  public Object initialValue() {
    return Nil.NIL;
  }

  @Override
  public Map<Object, Object> initial() {
    return Map.of();
  }

  @Override
  public Optional<Map<Object, Object>> apply(Map<Object, Object> state, Operation operation) {
    Object key = part(operation).orElseThrow();
    Object value = state.getOrDefault(key, Nil.NIL);
    Access access = access(operation);
    if (access.observes().filter(observed -> !observed.equals(value)).isPresent()) {
      return Optional.empty();
    }
    if (access.writes().isEmpty()) {
      return Optional.of(state);
    }
    Object written = access.writes().get();
    if (appends(operation)) {
      List<Object> longer = new ArrayList<>(value instanceof List<?> list ? list : List.of());
      longer.add(written);
      written = longer;
    }
    Map<Object, Object> copy = new HashMap<>(state);
    copy.put(key, written);
    return Optional.of(copy);
  }

  @Override
  public Access access(Operation operation) {
    Access access = map.access(operation);
    return appends(operation)
        ? access
        : new Access(access.observes().map(this::held), access.writes().map(this::held));
  }

  private Object held(Object value) {
    return value.equals(List.of()) || value.equals(map.initialValue()) ? Nil.NIL : value;
  }

  @Override
  public boolean appends(Operation operation) {
    return map.appends(operation);
  }

  @Override
  public Optional<Object> part(Operation operation) {
    return map.part(operation);
  }

  /// Lists contain what other operations have appended, so only reads can be removed.
  @Override
  public Optional<List<Operation>> without(List<Operation> all, Set<Operation> gone) {
    return gone.stream().allMatch(this::readsOnly)
        ? Optional.of(all.stream().filter(each -> !gone.contains(each)).toList())
        : Optional.empty();
  }

  @Override
  public Optional<String> objection(Operation operation) {
    return map.objection(operation);
  }

  @Override
  public String describe(Map<Object, Object> state) {
    return "holds " + (state.isEmpty() ? Nil.NIL : state);
  }
}
