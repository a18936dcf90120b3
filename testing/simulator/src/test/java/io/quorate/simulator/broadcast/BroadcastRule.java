package io.quorate.simulator.broadcast;

import io.quorate.simulator.broadcast.BroadcastHistory.Deliveries;
import io.quorate.simulator.broadcast.BroadcastHistory.Primary;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// The guarantees that the paper on Zab defines. A process that restarts counts as another one.
public enum BroadcastRule {
  /// What is delivered was broadcast, and is delivered once.
  INTEGRITY {
    @Override
    boolean holds(BroadcastHistory history) {
      return atEachProcess(
          history,
          process ->
              process.set().size() == process.values().size()
                  && process.values().stream()
                      .allMatch(value -> history.primaryOf(value).isPresent()));
    }
  },

  /// If a process delivers `a` before `b`, every process that delivers `b` delivers `a` before it.
  TOTAL_ORDER {
    @Override
    boolean holds(BroadcastHistory history) {
      return ofEachPair(history, (one, other) -> other.follow(one.values()));
    }
  },

  /// If one process delivers `a` and another `b`, one of them delivers both.
  AGREEMENT {
    @Override
    boolean holds(BroadcastHistory history) {
      return ofEachPair(
          history,
          (one, other) -> one.set().containsAll(other.set()) || other.set().containsAll(one.set()));
    }
  },

  /// If a primary broadcasts `a` before `b`, every process that delivers `b` delivers `a` before
  /// it. So a prefix of what a primary has broadcast survives it.
  LOCAL_PRIMARY_ORDER {
    @Override
    boolean holds(BroadcastHistory history) {
      return history.broadcasts().values().stream()
          .allMatch(primary -> atEachProcess(history, process -> process.follow(primary.values())));
    }
  },

  /// A process that delivers values of two primaries delivers those of the earlier one first.
  GLOBAL_PRIMARY_ORDER {
    @Override
    boolean holds(BroadcastHistory history) {
      return atEachProcess(
          history,
          process -> {
            List<Primary> order =
                process.values().stream()
                    .flatMap(value -> history.primaryOf(value).stream())
                    .toList();
            return order.equals(order.stream().sorted().toList());
          });
    }
  },

  /// Before a primary broadcasts, it has delivered all that any process delivers of earlier
  /// primaries. So it computes its changes from the state to which they will be applied.
  PRIMARY_INTEGRITY {
    @Override
    boolean holds(BroadcastHistory history) {
      return history.broadcasts().entrySet().stream()
          .allMatch(primary ->
              atEachProcess(
                  history,
                  process ->
                      process.values().stream()
                          .filter(value ->
                              history
                                  .primaryOf(value)
                                  .filter(other -> other.compareTo(primary.getKey()) < 0)
                                  .isPresent())
                          .allMatch(primary.getValue().delivered()::contains)));
    }
  };

  abstract boolean holds(BroadcastHistory history);

  private static boolean atEachProcess(BroadcastHistory history, Predicate<Deliveries> holds) {
    return history.deliveries().stream().allMatch(holds);
  }

  private static boolean ofEachPair(
      BroadcastHistory history, BiPredicate<Deliveries, Deliveries> holds) {
    return atEachProcess(history, one -> atEachProcess(history, other -> holds.test(one, other)));
  }
}
