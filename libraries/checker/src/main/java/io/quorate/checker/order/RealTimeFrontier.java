package io.quorate.checker.order;

import io.quorate.checker.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// An order that respects real time: an operation that was answered comes before all that were
/// called later.
///
/// All operations that were called before the barrier may come next. Operations that do the same
/// are interchangeable, so only one of them is a candidate: the one that was answered first, and a
/// pending one only if no other is left.
final class RealTimeFrontier implements Frontier {
  /// The answered operations that are not in the order, by call and by answer, and those that are
  /// in it, by answer.
  private final NavigableMap<Integer, Operation> waitingByCall = new TreeMap<>();

  private final NavigableMap<Integer, Operation> waitingByAnswer = new TreeMap<>();
  private final NavigableMap<Integer, Operation> takenByAnswer = new TreeMap<>();

  /// The pending operations of each kind, in the order of their calls.
  private final List<List<Operation>> pending = new ArrayList<>();

  private final Map<Action, Integer> kinds = new HashMap<>();
  private final NavigableMap<Integer, Integer> pendingTaken = new TreeMap<>();
  private int taken;

  /// What an operation does, regardless of its process and its time.
  private record Action(String name, Object argument, Object result, boolean pending) {
    static Action of(Operation operation) {
      return new Action(
          operation.name(), operation.argument(), operation.result(), operation.pending());
    }
  }

  RealTimeFrontier(List<Operation> operations) {
    for (Operation each : operations) {
      if (each.pending()) {
        int kind = kinds.computeIfAbsent(Action.of(each), absent -> kinds.size());
        if (kind == pending.size()) {
          pending.add(new ArrayList<>());
        }
        pending.get(kind).add(each);
      } else {
        waitingByCall.put(each.call(), each);
        waitingByAnswer.put(each.answer(), each);
      }
    }
  }

  @Override
  public boolean complete() {
    return waitingByAnswer.isEmpty();
  }

  @Override
  public int barrier() {
    return waitingByAnswer.isEmpty() ? Operation.NEVER : waitingByAnswer.firstKey();
  }

  @Override
  public Operation[] candidates() {
    int barrier = barrier();
    List<Operation> open = new ArrayList<>(waitingByCall.headMap(barrier).values());
    open.sort(Comparator.comparingInt(Operation::answer));
    Set<Action> actions = new HashSet<>();
    open.removeIf(each -> !actions.add(Action.of(each)));
    for (int kind = 0; kind < pending.size(); kind++) {
      int used = pendingTaken.getOrDefault(kind, 0);
      List<Operation> same = pending.get(kind);
      if (used < same.size() && same.get(used).call() < barrier) {
        open.add(same.get(used));
      }
    }
    return open.toArray(Operation[]::new);
  }

  @Override
  public void take(Operation operation) {
    if (operation.pending()) {
      pendingTaken.merge(kinds.getOrDefault(Action.of(operation), 0), 1, Integer::sum);
    } else {
      waitingByCall.remove(operation.call());
      waitingByAnswer.remove(operation.answer());
      takenByAnswer.put(operation.answer(), operation);
      taken++;
    }
  }

  @Override
  public void undo(Operation operation) {
    if (operation.pending()) {
      pendingTaken.computeIfPresent(
          kinds.getOrDefault(Action.of(operation), 0), (kind, used) -> used == 1 ? null : used - 1);
    } else {
      waitingByCall.put(operation.call(), operation);
      waitingByAnswer.put(operation.answer(), operation);
      takenByAnswer.remove(operation.answer());
      taken--;
    }
  }

  /// The barrier, the operations of the order that were answered after it, and the number of
  /// pending operations of each kind.
  @Override
  public Position position() {
    int barrier = barrier();
    List<Integer> numbers = new ArrayList<>(List.of(barrier));
    numbers.addAll(takenByAnswer.tailMap(barrier).keySet());
    numbers.add(-1);
    pendingTaken.forEach((kind, used) -> {
      numbers.add(kind);
      numbers.add(used);
    });
    return new Position(numbers.stream().mapToInt(Integer::intValue).toArray());
  }

  @Override
  public int taken() {
    return taken;
  }
}
