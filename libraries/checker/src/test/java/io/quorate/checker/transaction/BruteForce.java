package io.quorate.checker.transaction;

import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/// Decides by trying all orders, straight from the definitions; for a few transactions only.
///
/// Each order contains all committed transactions, and any of the unknown ones.
final class BruteForce {
  private final Isolation level;
  private final List<SmallTransaction> all;
  private final BiPredicate<SmallTransaction, SmallTransaction> mustPrecede;

  private BruteForce(Isolation level, List<SmallTransaction> all) {
    this.level = level;
    this.all = all.stream().filter(each -> !each.failed()).toList();
    if (level.needsRealTime()) {
      mustPrecede = SmallTransaction::precedesInTime;
    } else if (level.needsSessions()) {
      mustPrecede = SmallTransaction::precedesInSession;
    } else {
      mustPrecede = (one, other) -> false;
    }
  }

  static boolean allows(Isolation level, List<SmallTransaction> transactions) {
    BruteForce force = new BruteForce(level, transactions);
    if (level.implies(Isolation.SERIALIZABLE)) {
      return force.serial(force.all, Map.of());
    }
    if (level.implies(Isolation.SNAPSHOT_ISOLATION)) {
      return force.snapshots(force.all, Map.of(), Map.of());
    }
    return new CommitOrders(level, force.all).exist();
  }

  /// Runs one transaction after the other.
  private boolean serial(List<SmallTransaction> rest, Map<Object, Object> state) {
    if (rest.stream().noneMatch(SmallTransaction::committed)) {
      return true;
    }
    for (SmallTransaction next : rest) {
      if (rest.stream().anyMatch(each -> mustPrecede.test(each, next))) {
        continue;
      }
      Map<Object, Object> after = new HashMap<>(state);
      if (run(next, after) && serial(without(rest, next), after)) {
        return true;
      }
    }
    return false;
  }

  /// Begins or commits one transaction after the other.
  ///
  /// @param rest the transactions that have not begun
  /// @param open for each one that has begun what it saw
  private boolean snapshots(
      List<SmallTransaction> rest,
      Map<Object, Object> state,
      Map<SmallTransaction, Map<Object, Object>> open) {
    if (rest.stream().noneMatch(SmallTransaction::committed)
        && open.keySet().stream().noneMatch(SmallTransaction::committed)) {
      return true;
    }
    for (SmallTransaction next : rest) {
      if (rest.stream().anyMatch(each -> mustPrecede.test(each, next))
          || open.keySet().stream().anyMatch(each -> mustPrecede.test(each, next))
          || open.keySet().stream().anyMatch(each -> writeSame(each, next))
          || !run(next, new HashMap<>(state))) {
        continue;
      }
      Map<SmallTransaction, Map<Object, Object>> more = new HashMap<>(open);
      more.put(next, state);
      if (snapshots(without(rest, next), state, more)) {
        return true;
      }
    }
    for (SmallTransaction next : open.keySet()) {
      Map<Object, Object> after = new HashMap<>(state);
      next.steps().stream()
          .filter(each -> each.kind() != Kind.READ)
          .forEach(each -> write(each, after));
      Map<SmallTransaction, Map<Object, Object>> fewer = new HashMap<>(open);
      fewer.remove(next);
      if (snapshots(rest, after, fewer)) {
        return true;
      }
    }
    return false;
  }

  private static boolean writeSame(SmallTransaction one, SmallTransaction other) {
    return one.steps().stream()
        .filter(each -> each.kind() != Kind.READ)
        .anyMatch(each ->
            other.steps().stream()
                .anyMatch(step -> step.kind() != Kind.READ && step.key().equals(each.key())));
  }

  static List<SmallTransaction> without(List<SmallTransaction> all, SmallTransaction one) {
    return all.stream().filter(each -> each != one).toList();
  }

  /// Whether all reads fit.
  private static boolean run(SmallTransaction transaction, Map<Object, Object> state) {
    for (Step step : transaction.steps()) {
      if (step.kind() != Kind.READ) {
        write(step, state);
      } else if (transaction.committed()
          && !value(step.value()).equals(value(state.getOrDefault(step.key(), Nil.NIL)))) {
        return false;
      }
    }
    return true;
  }

  /// An empty list is the same as nothing.
  static Object value(Object value) {
    return value.equals(List.of()) ? Nil.NIL : value;
  }

  private static void write(Step step, Map<Object, Object> state) {
    if (step.kind() == Kind.WRITE) {
      state.put(step.key(), step.value());
    } else {
      List<Object> list = new ArrayList<>((List<?>) state.getOrDefault(step.key(), List.of()));
      list.add(step.value());
      state.put(step.key(), list);
    }
  }
}
