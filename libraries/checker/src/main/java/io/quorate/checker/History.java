package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// The operations of some processes in the order of their calls.
///
/// It does not contain failed operations, because they did not take effect.
@API(status = STABLE)
public record History(List<Operation> operations) {
  public History {
    operations = List.copyOf(operations);
  }

  /// Collects calls and answers in the order in which they were observed. It rejects an impossible
  /// event at once, so that the reader of a file can name the line.
  public static final class Builder {
    private final Consumer<Operation> check;

    /// All operations in the order of their calls, and the indexes of those that failed.
    private final List<Operation> operations = new ArrayList<>();

    private final BitSet failed = new BitSet();

    /// For each process with an open operation, the index of that operation.
    private final Map<Long, Integer> open = new HashMap<>();

    private final Set<Long> crashed = new HashSet<>();
    private int place;

    public Builder() {
      this(operation -> {});
    }

    /// @param check is called with each operation at its call and at its answer, and may throw
    public Builder(Consumer<Operation> check) {
      this.check = check;
    }

    /// A process calls an operation.
    ///
    /// @throws MalformedHistoryException if its last operation has not ended, or has an unknown
    ///   outcome
    public Builder call(long process, String name, Object argument) {
      if (crashed.contains(process)) {
        throw new MalformedHistoryException(
            "process %d calls %s after an operation of unknown outcome".formatted(process, name));
      }
      Integer earlier = open.putIfAbsent(process, operations.size());
      if (earlier != null) {
        throw new MalformedHistoryException(
            "process %d calls %s before its %s has ended"
                .formatted(process, name, operations.get(earlier).name()));
      }
      Operation called =
          new Operation(process, name, argument, Nil.NIL, nextPlace(), Operation.NEVER);
      check.accept(called);
      operations.add(called);
      return this;
    }

    /// The operation of a process took effect.
    public Builder ok(long process, String name, Object result) {
      int index = end(process, name);
      Operation called = operations.get(index);
      Operation answered =
          new Operation(
              process, called.name(), called.argument(), result, called.call(), nextPlace());
      check.accept(answered);
      operations.set(index, answered);
      return this;
    }

    /// The operation of a process did not take effect.
    public Builder failed(long process, String name) {
      failed.set(end(process, name));
      return this;
    }

    /// The outcome of the operation is unknown, and stays unknown.
    public Builder unknown(long process, String name) {
      end(process, name);
      crashed.add(process);
      return this;
    }

    /// Operations without an answer are pending.
    public History build() {
      List<Operation> happened = new ArrayList<>(operations.size());
      for (int i = 0; i < operations.size(); i++) {
        if (!failed.get(i)) {
          happened.add(operations.get(i));
        }
      }
      return new History(happened);
    }

    private int end(long process, String name) {
      Integer index = open.remove(process);
      if (index == null) {
        throw new MalformedHistoryException(
            "process %d ends %s without a call".formatted(process, name));
      }
      String called = operations.get(index).name();
      if (!called.equals(name)) {
        throw new MalformedHistoryException(
            "process %d ends %s, but its open call is %s".formatted(process, name, called));
      }
      return index;
    }

    private int nextPlace() {
      if (place == Operation.NEVER) {
        throw new MalformedHistoryException("more than %d calls and answers".formatted(place));
      }
      return place++;
    }
  }
}
