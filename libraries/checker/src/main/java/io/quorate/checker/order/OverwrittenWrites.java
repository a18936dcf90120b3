package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Removes writes to one register that no operation can observe. Write A is one of them if another
/// write B was called after A was answered, and all operations that observe the value of A were
/// called after B was answered. Then B is between A and these operations in each order.
///
/// The last write of each value stays, because a counter-example without it would puzzle its
/// reader.
final class OverwrittenWrites {
  private OverwrittenWrites() {}

  /// The other operations, in the order of their calls.
  static List<Operation> remove(Registers<?> registers, List<Operation> operations) {
    Map<Object, Integer> firstObserved = new HashMap<>();
    Map<Object, Operation> lastWritten = new HashMap<>();
    List<Operation> writes = new ArrayList<>();
    for (Operation each : operations) {
      Access access = registers.access(each);
      access.observes().ifPresent(value -> firstObserved.putIfAbsent(value, each.call()));
      access.writes().ifPresent(value -> lastWritten.put(value, each));
      if (access.writes().isPresent() && !each.pending()) {
        writes.add(each);
      }
    }
    NavigableMap<Integer, Integer> latestCalls = latestCalls(writes);
    return operations.stream()
        .filter(each -> {
          Access access = registers.access(each);
          if (access.writes().isEmpty() || access.observes().isPresent() || each.pending()) {
            return true;
          }
          Object value = access.writes().get();
          var overwriting =
              latestCalls.lowerEntry(firstObserved.getOrDefault(value, Operation.NEVER));
          return each.equals(lastWritten.get(value))
              || overwriting == null
              || overwriting.getValue() < each.answer();
        })
        .toList();
  }

  /// For each answer of a write, the latest call of all writes that were answered by then.
  private static NavigableMap<Integer, Integer> latestCalls(List<Operation> writes) {
    writes.sort(Comparator.comparingInt(Operation::answer));
    NavigableMap<Integer, Integer> latest = new TreeMap<>();
    int call = -1;
    for (Operation each : writes) {
      call = Math.max(call, each.call());
      latest.put(each.answer(), call);
    }
    return latest;
  }
}
