package io.quorate.checker.transaction;

import io.quorate.checker.Operation;
import io.quorate.checker.graph.IntList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// An order of the transactions that proves that a level allows them.
final class Order {
  private final TransactionHistory history;
  private final Isolation level;

  /// Each transaction that counts, and its complement (`~`) when it commits if that is another
  /// moment.
  private final IntList moments = new IntList();

  Order(Accesses accesses, Isolation level, IntList order) {
    this.history = accesses.history();
    this.level = level;
    Nodes nodes = new Nodes(history.outcome.length, level.isSnapshotIsolation());
    for (int i = 0; i < order.size(); i++) {
      int node = order.get(i);
      int transaction = nodes.transaction(node);
      if (transaction < history.outcome.length && accesses.writes().counted.get(transaction)) {
        moments.add(node == nodes.begin(transaction) ? transaction : ~transaction);
      }
    }
  }

  /// The transactions in this order. Under snapshot isolation, call and answer become the places of
  /// the snapshot and of the commit.
  List<Operation> operations(IntFunction<Operation> operation) {
    int[] commits = new int[history.outcome.length];
    for (int i = 0; i < moments.size(); i++) {
      if (moments.get(i) < 0) {
        commits[~moments.get(i)] = i;
      }
    }
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < moments.size(); i++) {
      int transaction = moments.get(i);
      if (transaction >= 0) {
        Operation each = operation.apply(transaction);
        operations.add(
            level.isSnapshotIsolation()
                ? new Operation(
                    each.process(),
                    each.name(),
                    each.argument(),
                    each.result(),
                    i,
                    commits[transaction])
                : each);
      }
    }
    return operations;
  }
}
