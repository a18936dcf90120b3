package io.quorate.check;

import io.quorate.checker.History;
import io.quorate.checker.Nil;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.transaction.Step;
import io.quorate.checker.transaction.TransactionHistory;
import io.quorate.histories.Events;
import io.quorate.histories.LoadedHistory;
import io.quorate.histories.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// A history of a few transactions, or of single operations.
///
/// @param shape of the history
/// @param transactions in the order of their calls
record SmallHistory(Shape shape, List<Transaction> transactions) {
  /// How large a history is, and what it looks like.
  ///
  /// @param single whether it has single operations and not transactions
  /// @param overlapping whether all transactions overlap, or none
  record Shape(
      boolean single, int steps, int transactions, int keys, int processes, boolean overlapping) {
    /// All shapes of so many steps, the simplest first: few transactions, few keys, and a process
    /// for each transaction.
    static List<Shape> of(boolean single, int steps) {
      List<Shape> shapes = new ArrayList<>();
      for (int transactions = single ? steps : 1; transactions <= steps; transactions++) {
        for (int keys = 1; keys <= 2; keys++) {
          shapes.add(new Shape(single, steps, transactions, keys, transactions, true));
          for (int processes = transactions; processes > 0; processes--) {
            shapes.add(new Shape(single, steps, transactions, keys, processes, false));
          }
        }
      }
      return shapes;
    }
  }

  record Transaction(long process, List<Step> steps, boolean committed) {}

  SmallHistory {
    transactions = List.copyOf(transactions);
  }

  /// All histories of a shape. Each write has a value of its own, and at most one transaction
  /// fails.
  static void forEach(Shape shape, Consumer<SmallHistory> consumer) {
    new SmallHistoryGenerator(shape, consumer).run();
  }

  /// In the form that the levels take.
  LoadedHistory load() {
    return shape.single ? loadOperations() : loadTransactions();
  }

  private LoadedHistory loadOperations() {
    History.Builder history = new History.Builder();
    forEachEvent((transaction, called) -> {
      Step step = transaction.steps.getFirst();
      if (called) {
        Object value = step.kind() == Step.Kind.READ ? Nil.NIL : step.value();
        history.call(transaction.process, name(transaction), List.of(step.key(), value));
      } else {
        history.ok(transaction.process, name(transaction), List.of(step.key(), step.value()));
      }
    });
    ObjectKind kind = ObjectKind.KV;
    return new LoadedHistory.Operations(
        history.build(), Optional.empty(), kind, kind.specification(0L, NilResult.ABSENT));
  }

  private LoadedHistory loadTransactions() {
    TransactionHistory.Builder history = new TransactionHistory.Builder();
    forEachEvent((transaction, called) -> {
      if (called) {
        history.call(transaction.process, transaction.steps);
      } else if (transaction.committed) {
        history.ok(transaction.process, transaction.steps);
      } else {
        history.failed(transaction.process);
      }
    });
    return new LoadedHistory.Transactions(history.build());
  }

  /// As a file for `quorate check`.
  String text() {
    StringBuilder text = new StringBuilder();
    forEachEvent((transaction, called) -> {
      String type = called ? ":invoke," : transaction.committed ? ":ok," : ":fail,";
      String steps =
          transaction.steps.stream()
              .map(step -> text(step, called))
              .collect(Collectors.joining(" "));
      text.append(
          "{:process %d, :type %-8s :f :%s, :value %s}%n"
              .formatted(
                  transaction.process,
                  type,
                  name(transaction),
                  shape.single ? steps : "[" + steps + "]"));
    });
    return text.toString();
  }

  private String name(Transaction transaction) {
    boolean reads = transaction.steps.getFirst().kind() == Step.Kind.READ;
    return shape.single ? reads ? "read" : "write" : "txn";
  }

  private String text(Step step, boolean called) {
    Object value = called && step.kind() == Step.Kind.READ ? Nil.NIL : step.value();
    return shape.single
        ? "[:%s %s]".formatted(step.key(), value)
        : "[:%s :%s %s]".formatted(step.kind().word(), step.key(), value);
  }

  private interface Events {
    void add(Transaction transaction, boolean called);
  }

  private void forEachEvent(Events events) {
    for (Transaction each : transactions) {
      events.add(each, true);
      if (!shape.overlapping) {
        events.add(each, false);
      }
    }
    if (shape.overlapping) {
      transactions.forEach(each -> events.add(each, false));
    }
  }
}
