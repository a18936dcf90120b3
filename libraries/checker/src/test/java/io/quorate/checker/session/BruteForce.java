package io.quorate.checker.session;

import io.quorate.checker.History;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Decides straight from the definitions, by trying all pending operations, all sources of reads
/// and all orders of writes; for small histories only.
final class BruteForce {
  /// A step of a compare-and-swap or of another operation.
  static final class Event {
    final Operation operation;
    final Object key;
    final Object value;
    final boolean isRead;

    /// For a read the write that it returned, or nothing for the initial value.
    Optional<Event> source = Optional.empty();

    Event(Operation operation, Object key, Object value, boolean isRead) {
      this.operation = operation;
      this.key = key;
      this.value = value;
      this.isRead = isRead;
    }
  }

  private final Registers<?> registers;

  /// Whether a model allows some events in the order of their calls, all of which happened.
  private final Predicate<List<Event>> allows;

  BruteForce(Registers<?> registers, Predicate<List<Event>> allows) {
    this.registers = registers;
    this.allows = allows;
  }

  boolean allows(History history) {
    List<Operation> pending = history.operations().stream().filter(Operation::pending).toList();
    for (int chosen = 0; chosen < 1 << pending.size(); chosen++) {
      List<Event> events = new ArrayList<>();
      for (Operation each : history.operations()) {
        int index = pending.indexOf(each);
        if (index < 0 || (chosen & (1 << index)) != 0) {
          addEvents(each, events);
        }
      }
      if (allowsWithSources(events, 0)) {
        return true;
      }
    }
    return false;
  }

  private void addEvents(Operation operation, List<Event> events) {
    Access access = registers.access(operation);
    Object key = registers.part(operation).orElse("");
    access.observes().ifPresent(value -> events.add(new Event(operation, key, value, true)));
    if (!access.observes().equals(access.writes())) {
      access.writes().ifPresent(value -> events.add(new Event(operation, key, value, false)));
    }
  }

  private boolean allowsWithSources(List<Event> events, int from) {
    if (from == events.size()) {
      return allows.test(events);
    }
    Event read = events.get(from);
    if (!read.isRead) {
      return allowsWithSources(events, from + 1);
    }
    read.source = Optional.empty();
    if (read.value.equals(registers.initialValue()) && allowsWithSources(events, from + 1)) {
      return true;
    }
    for (int i = 0; i < events.size(); i++) {
      Event write = events.get(i);
      boolean isLaterOfSession = i > from && sameSession(read, write);
      if (!write.isRead
          && !isLaterOfSession
          && write.key.equals(read.key)
          && write.value.equals(read.value)) {
        read.source = Optional.of(write);
        if (allowsWithSources(events, from + 1)) {
          return true;
        }
      }
    }
    return false;
  }

  static boolean sameSession(Event one, Event other) {
    return one.operation.process() == other.operation.process();
  }

  // ---- session guarantees

  /// Whether some order of all writes satisfies the guarantees.
  static boolean guarantees(Set<SessionGuarantee> guarantees, List<Event> events) {
    return hasOrder(
        guarantees,
        events,
        new ArrayList<>(),
        events.stream().filter(each -> !each.isRead).toList());
  }

  private static boolean hasOrder(
      Set<SessionGuarantee> guarantees, List<Event> events, List<Event> order, List<Event> rest) {
    if (rest.isEmpty()) {
      return satisfies(guarantees, events, order);
    }
    for (Event next : rest) {
      order.add(next);
      List<Event> others = rest.stream().filter(each -> each != next).toList();
      boolean found = hasOrder(guarantees, events, order, others);
      order.remove(order.size() - 1);
      if (found) {
        return true;
      }
    }
    return false;
  }

  private static boolean satisfies(
      Set<SessionGuarantee> guarantees, List<Event> events, List<Event> order) {
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      if (!event.isRead) {
        for (Event each : before(guarantees, events, event)) {
          if (order.indexOf(each) > order.indexOf(event)) {
            return false;
          }
        }
        continue;
      }
      int returned = event.source.map(order::indexOf).orElse(-1);
      for (Event each : seen(guarantees, events, event)) {
        if (each.key.equals(event.key) && order.indexOf(each) > returned) {
          return false;
        }
      }
    }
    return true;
  }

  /// The writes that a write directly depends on.
  private static Set<Event> before(
      Set<SessionGuarantee> guarantees, List<Event> events, Event write) {
    Set<Event> before = new HashSet<>();
    for (Event each : events.subList(0, events.indexOf(write))) {
      if (sameSession(each, write) && each.isRead) {
        if (guarantees.contains(SessionGuarantee.WRITES_FOLLOW_READS)) {
          each.source.ifPresent(before::add);
        }
      } else if (sameSession(each, write)
          && guarantees.contains(SessionGuarantee.MONOTONIC_WRITES)) {
        before.add(each);
      }
    }
    return before;
  }

  /// The writes that the server of a read must have seen.
  private static Set<Event> seen(Set<SessionGuarantee> guarantees, List<Event> events, Event read) {
    Set<Event> seen = new HashSet<>();
    read.source.ifPresent(seen::add);
    for (Event each : events.subList(0, events.indexOf(read))) {
      if (!sameSession(each, read)) {
        continue;
      }
      if (each.isRead && guarantees.contains(SessionGuarantee.MONOTONIC_READS)) {
        each.source.ifPresent(seen::add);
      } else if (!each.isRead && guarantees.contains(SessionGuarantee.READ_YOUR_WRITES)) {
        seen.add(each);
      }
    }
    int size;
    do {
      size = seen.size();
      for (Event each : List.copyOf(seen)) {
        seen.addAll(before(guarantees, events, each));
      }
    } while (seen.size() > size);
    return seen;
  }

  // ---- causal consistency

  /// Whether for each read some order of the events before it explains the read, and with
  /// `causal-memory` all earlier reads of its session, too.
  static boolean causal(CausalModel.Kind kind, List<Event> events) {
    boolean[][] before = new boolean[events.size()][events.size()];
    for (int later = 0; later < events.size(); later++) {
      for (int earlier = 0; earlier < events.size(); earlier++) {
        before[earlier][later] =
            (earlier < later && sameSession(events.get(earlier), events.get(later)))
                || events.get(later).source.equals(Optional.of(events.get(earlier)));
      }
    }
    for (int middle = 0; middle < events.size(); middle++) {
      for (int earlier = 0; earlier < events.size(); earlier++) {
        for (int later = 0; later < events.size(); later++) {
          before[earlier][later] |= before[earlier][middle] && before[middle][later];
        }
      }
    }
    for (int read = 0; read < events.size(); read++) {
      if (before[read][read]) {
        return false;
      }
      List<Integer> past = new ArrayList<>();
      for (int each = 0; each < events.size(); each++) {
        if (each == read || before[each][read]) {
          past.add(each);
        }
      }
      if (events.get(read).isRead
          && !explains(kind, events, before, events.get(read), new ArrayList<>(), past)) {
        return false;
      }
    }
    return true;
  }

  /// Whether each session has an order of all writes and its own reads that explains these.
  static boolean pram(List<Event> events) {
    boolean[][] before = new boolean[events.size()][events.size()];
    for (int later = 0; later < events.size(); later++) {
      for (int earlier = 0; earlier < later; earlier++) {
        before[earlier][later] = sameSession(events.get(earlier), events.get(later));
      }
    }
    return events.stream()
        .filter(each -> each.isRead)
        .allMatch(read -> {
          List<Integer> seen =
              IntStream.range(0, events.size())
                  .filter(i -> !events.get(i).isRead || sameSession(events.get(i), read))
                  .boxed()
                  .toList();
          return explains(CausalModel.Kind.MEMORY, events, before, read, new ArrayList<>(), seen);
        });
  }

  private static boolean explains(
      CausalModel.Kind kind,
      List<Event> events,
      boolean[][] before,
      Event read,
      List<Event> order,
      List<Integer> rest) {
    if (rest.isEmpty()) {
      return true;
    }
    for (Integer next : rest) {
      Event event = events.get(next);
      if (rest.stream().anyMatch(each -> before[each][next])) {
        continue;
      }
      boolean mustFit =
          event == read
              || (kind == CausalModel.Kind.MEMORY && event.isRead && sameSession(event, read));
      if (mustFit && !lastWrite(order, event.key).equals(event.source)) {
        continue;
      }
      order.add(event);
      boolean found =
          explains(
              kind,
              events,
              before,
              read,
              order,
              rest.stream().filter(each -> !each.equals(next)).toList());
      order.remove(order.size() - 1);
      if (found) {
        return true;
      }
    }
    return false;
  }

  private static Optional<Event> lastWrite(List<Event> order, Object key) {
    return order.stream()
        .filter(each -> !each.isRead && each.key.equals(key))
        .reduce((one, other) -> other);
  }
}
