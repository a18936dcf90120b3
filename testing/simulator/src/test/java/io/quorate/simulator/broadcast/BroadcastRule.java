package io.quorate.simulator.broadcast;

import io.quorate.checker.HistoryRecorder;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// The guarantees that the paper on Zab defines. A process that restarts counts as another one.
public enum BroadcastRule {
  /// What is delivered was broadcast, and is delivered once.
  INTEGRITY {
    @Override
    boolean holds(Run run) {
      return atEachProcess(
          run,
          process ->
              new HashSet<>(process).size() == process.size()
                  && process.stream().allMatch(value -> run.primaryOf(value).isPresent()));
    }
  },

  /// If a process delivers `a` before `b`, every process that delivers `b` delivers `a` before it.
  TOTAL_ORDER {
    @Override
    boolean holds(Run run) {
      return ofEachPair(run, (one, other) -> follows(other, one));
    }
  },

  /// If one process delivers `a` and another `b`, one of them delivers both.
  AGREEMENT {
    @Override
    boolean holds(Run run) {
      return ofEachPair(
          run,
          (one, other) ->
              new HashSet<>(one).containsAll(other) || new HashSet<>(other).containsAll(one));
    }
  },

  /// If a primary broadcasts `a` before `b`, every process that delivers `b` delivers `a` before
  /// it. So a prefix of what a primary has broadcast survives it.
  LOCAL_PRIMARY_ORDER {
    @Override
    boolean holds(Run run) {
      return run.broadcasts().values().stream()
          .allMatch(primary -> atEachProcess(run, process -> follows(process, primary.values())));
    }
  },

  /// A process that delivers values of two primaries delivers those of the earlier one first.
  GLOBAL_PRIMARY_ORDER {
    @Override
    boolean holds(Run run) {
      return atEachProcess(
          run,
          process -> {
            List<Primary> order =
                process.stream().flatMap(value -> run.primaryOf(value).stream()).toList();
            return order.equals(order.stream().sorted().toList());
          });
    }
  },

  /// Before a primary broadcasts, it has delivered all that any process delivers of earlier
  /// primaries. So it computes its changes from the state to which they will be applied.
  PRIMARY_INTEGRITY {
    @Override
    boolean holds(Run run) {
      return run.broadcasts().entrySet().stream()
          .allMatch(primary ->
              atEachProcess(
                  run,
                  process ->
                      process.stream()
                          .filter(value ->
                              run.primaryOf(value)
                                  .filter(other -> other.compareTo(primary.getKey()) < 0)
                                  .isPresent())
                          .allMatch(primary.getValue().delivered()::contains)));
    }
  };

  /// A process while it leads. The later of two primaries is the one with the later epoch.
  record Primary(long epoch, NodeId process) implements Comparable<Primary> {
    private static final Comparator<Primary> ORDER =
        Comparator.comparingLong(Primary::epoch).thenComparing(Primary::process);

    @Override
    public int compareTo(Primary other) {
      return ORDER.compare(this, other);
    }
  }

  /// @param delivered what the primary had delivered before its first broadcast
  record Broadcasts(List<Long> values, Set<Long> delivered) {}

  /// The argument of a call in the history. Each value is a number of its own.
  record Broadcast(Primary primary, long value) {}

  /// A history by primary, by value and by process.
  record Run(
      Map<Primary, Broadcasts> broadcasts,
      Map<Long, Primary> primaries,
      Map<Long, List<Long>> deliveries) {
    /// @param history has a call for each [Broadcast], and an answer for each delivered value
    static Run of(HistoryRecorder history) {
      Run run = new Run(new TreeMap<>(), new HashMap<>(), new HashMap<>());
      for (HistoryRecorder.Event event : history.events()) {
        List<Long> delivered =
            run.deliveries.computeIfAbsent(event.process(), _ -> new ArrayList<>());
        if (event.value() instanceof Broadcast(var primary, var value)) {
          run.broadcasts
              .computeIfAbsent(
                  primary, _ -> new Broadcasts(new ArrayList<>(), new HashSet<>(delivered)))
              .values()
              .add(value);
          run.primaries.put(value, primary);
        } else {
          delivered.add((Long) event.value());
        }
      }
      return run;
    }

    Optional<Primary> primaryOf(long value) {
      return Optional.ofNullable(primaries.get(value));
    }
  }

  abstract boolean holds(Run run);

  /// Whether the values of an order that a process has delivered are a prefix of that order.
  private static boolean follows(List<Long> delivered, List<Long> order) {
    List<Long> common = delivered.stream().filter(new HashSet<>(order)::contains).toList();
    return common.size() <= order.size() && common.equals(order.subList(0, common.size()));
  }

  private static boolean atEachProcess(Run run, Predicate<List<Long>> holds) {
    return run.deliveries().values().stream().allMatch(holds);
  }

  private static boolean ofEachPair(Run run, BiPredicate<List<Long>, List<Long>> holds) {
    return atEachProcess(run, one -> atEachProcess(run, other -> holds.test(one, other)));
  }
}
