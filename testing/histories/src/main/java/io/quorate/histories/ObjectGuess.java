package io.quorate.histories;

import io.quorate.checker.Nil;
import io.quorate.checker.session.Eventual;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds out which object a history is about, from the names and values of its first operations.
final class ObjectGuess implements Events {
  private final Set<String> names = new HashSet<>();
  private boolean hasSteps;
  private boolean hasKeys;
  private boolean hasVersions;

  /// Whether each value is a pair: it may begin with a key.
  private boolean hasPairs = true;

  @Override
  public void add(HistoryEvent event, int line) {
    if (HistoryBuilder.isNemesis(event)
        || (event.hasFunction() && event.function().equals(Eventual.SETTLED))) {
      return;
    }
    Object value = event.value();
    hasSteps |= value instanceof List<?> steps && !steps.isEmpty() && isStep(steps.get(0));
    if (event.hasFunction()) {
      String name = event.function();
      names.add(name);
      hasPairs &= value instanceof List<?> pair && pair.size() == 2;
      hasVersions |= name.equals("read") && event.type().equals("invoke") && isVersioned(value);
      hasKeys |=
          event.type().equals("invoke") && value instanceof List<?> list && isKeyed(name, list);
    }
  }

  private static boolean isStep(Object value) {
    return value instanceof List<?> step
        && step.size() > 1
        && Set.of("r", "w", "append").contains(nameOf(step.get(0)));
  }

  private static String nameOf(Object value) {
    return value instanceof Keyword(var name) ? name : String.valueOf(value);
  }

  /// Whether the value of a read is `[nil nil]`, for a version and a value, or `[key [nil nil]]`.
  private static boolean isVersioned(Object value) {
    List<Nil> unknown = List.of(Nil.NIL, Nil.NIL);
    return value.equals(unknown)
        || (value instanceof List<?> keyed && keyed.size() == 2 && keyed.get(1).equals(unknown));
  }

  /// Whether more operations can show another object: a file can begin with many writes of `[key
  /// value]`.
  boolean isOpen() {
    return hasPairs && Set.of("write").equals(names);
  }

  /// Whether the value is one of a register with this key: `[key nil]` for a read, `[key [expected
  /// new]]` or `[key expected new]` for a `cas`.
  private static boolean isKeyed(String name, List<?> value) {
    return switch (name) {
      case "read" -> value.size() == 2 && value.get(1) == Nil.NIL;
      case "cas" -> value.size() == 3 || (value.size() == 2 && value.get(1) instanceof List);
      default -> false;
    };
  }

  /// The only object that has these operations. A register if there is none: then the reader of the
  /// file says what is wrong with it.
  Optional<ObjectKind> object() {
    if (hasSteps || names.contains("txn")) {
      return Optional.of(ObjectKind.TXN);
    }
    if (hasVersions) {
      return only(ObjectKind.VERSIONED_REGISTER, "read", "write", "cas");
    }
    if (names.contains("add")) {
      return only(ObjectKind.SET, "add", "read");
    }
    if (names.contains("get") || names.contains("put") || names.contains("append") || hasKeys) {
      return only(ObjectKind.KV, "get", "put", "read", "write", "cas", "append");
    }
    return only(ObjectKind.REGISTER, "read", "write")
        .or(() -> only(ObjectKind.CAS_REGISTER, "read", "write", "cas"))
        .or(() -> only(ObjectKind.FIFO_QUEUE, "enqueue", "dequeue", "drain"))
        .or(() -> only(ObjectKind.MUTEX, "acquire", "release"));
  }

  private Optional<ObjectKind> only(ObjectKind kind, String... operations) {
    return Set.of(operations).containsAll(names) ? Optional.of(kind) : Optional.empty();
  }
}
