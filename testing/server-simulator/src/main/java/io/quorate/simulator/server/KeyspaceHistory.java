package io.quorate.simulator.server;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.Specification;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The reads and writes of all clients in all keyspaces, as operations on one object. Transactions
/// over several keyspaces must therefore be strictly serializable.
///
/// A key is identified by its group, not by the name of its keyspace. If a read in a new keyspace
/// returns a value of a dropped one with the same name, no valid order exists. Each value is
/// written once.
final class KeyspaceHistory {
  private static final Rule RULE = new Rule("StrictSerializability");
  private static final Limit LIMIT = new Limit(Duration.ofMinutes(2), 256L << 20);
  private static final int SHOWN_MAX = 12;

  /// @param group of the keyspace
  record Cell(long group, String key) {
    @Override
    public String toString() {
      return group + "/" + key;
    }
  }

  /// @param read the values that were read, empty for none
  /// @param written the new values
  record Access(Map<Cell, String> read, Map<Cell, String> written) {
    Access {
      read = Map.copyOf(read);
      written = Map.copyOf(written);
    }

    @Override
    public String toString() {
      return "read %s, wrote %s".formatted(read, written);
    }
  }

  private record Cells(Map<Cell, String> initial) implements Specification<Map<Cell, String>> {
    @Override
    public Optional<Map<Cell, String>> apply(Map<Cell, String> state, Operation operation) {
      Access access = (Access) operation.argument();
      for (Map.Entry<Cell, String> each : access.read.entrySet()) {
        if (!each.getValue().equals(state.getOrDefault(each.getKey(), ""))) {
          return Optional.empty();
        }
      }
      if (access.written.isEmpty()) {
        return Optional.of(state);
      }
      Map<Cell, String> after = new HashMap<>(state);
      after.putAll(access.written);
      return Optional.of(after);
    }

    @Override
    public boolean readsOnly(Operation operation) {
      return ((Access) operation.argument()).written.isEmpty();
    }
  }

  private final List<Operation> operations = new ArrayList<>();
  private final Map<Cell, String> initial;
  private int places;
  private long processes;

  /// @param first the first position, after those of an earlier cluster
  /// @param initial the values at the beginning
  KeyspaceHistory(int first, Map<Cell, String> initial) {
    this.places = first;
    this.initial = Map.copyOf(initial);
  }

  /// Returns the next position in the order of calls and answers.
  int next() {
    return places++;
  }

  /// Adds an operation that was applied.
  void add(String what, Access access, int called) {
    operations.add(new Operation(++processes, what, access, Nil.NIL, called, next()));
  }

  /// Adds an operation with an unknown outcome.
  void addInDoubt(String what, Access access, int called) {
    operations.add(new Operation(++processes, what, access, Nil.NIL, called, Operation.NEVER));
  }

  int size() {
    return operations.size();
  }

  /// Checks the history. Operations with an unknown outcome whose values were never read are left
  /// out: they cannot make a valid order impossible.
  void check() {
    Set<String> seen = new HashSet<>();
    operations.forEach(each -> seen.addAll(((Access) each.argument()).read.values()));
    List<Operation> thatMatter =
        operations.stream()
            .filter(each ->
                !each.pending()
                    || ((Access) each.argument())
                        .written.values().stream().anyMatch(seen::contains))
            .sorted(java.util.Comparator.comparingInt(Operation::call))
            .toList();
    switch (new Linearizable(new Cells(initial)).check(new History(thatMatter), LIMIT)) {
      case Verdict.Holds() -> {}
      case Verdict.Violated(var example) -> throw RULE.broken(inWords(example));
      case Verdict.Undecided undecided -> throw RULE.broken("not decided: " + undecided);
    }
  }

  private static String inWords(CounterExample example) {
    List<Operation> all = example.operations();
    return "%s The last of %d operations:%n%s"
        .formatted(
            example.why(),
            all.size(),
            new CounterExample(
                    all.subList(Math.max(0, all.size() - SHOWN_MAX), all.size()), example.why())
                .timeLine());
  }
}
