package io.quorate.check;

import io.quorate.check.SmallHistory.Shape;
import io.quorate.check.SmallHistory.Transaction;
import io.quorate.checker.Nil;
import io.quorate.checker.transaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Generates all histories of a shape. It adds steps and takes them away again.
final class SmallHistoryGenerator {
  private static final List<String> KEYS = List.of("x", "y");

  private final Shape shape;
  private final Consumer<SmallHistory> consumer;
  private final List<Transaction> transactions = new ArrayList<>();
  private final int[] writes = new int[KEYS.size()];
  private int steps;
  private int keys;
  private int processes;

  SmallHistoryGenerator(Shape shape, Consumer<SmallHistory> consumer) {
    this.shape = shape;
    this.consumer = consumer;
  }

  void run() {
    addTransaction(true);
  }

  /// Processes and keys appear in the order of their numbers.
  private void addTransaction(boolean mayFail) {
    int known = processes;
    int first = shape.overlapping() ? known : 0;
    for (int process = first; process <= Math.min(known, shape.processes() - 1); process++) {
      processes = Math.max(known, process + 1);
      transactions.add(new Transaction(process, new ArrayList<>(), true));
      addStep(mayFail);
      transactions.removeLast();
      if (mayFail && !shape.single()) {
        transactions.add(new Transaction(process, new ArrayList<>(), false));
        addStep(false);
        transactions.removeLast();
      }
      processes = known;
    }
  }

  private void addStep(boolean mayFail) {
    Transaction last = transactions.getLast();
    int known = keys;
    steps++;
    for (int key = 0; key <= Math.min(known, shape.keys() - 1); key++) {
      keys = Math.max(known, key + 1);
      writes[key]++;
      last.steps().add(Step.write(KEYS.get(key), (long) writes[key]));
      addMore(mayFail);
      last.steps().removeLast();
      writes[key]--;
      if (last.committed()) {
        last.steps().add(Step.read(KEYS.get(key), Nil.NIL));
        addMore(mayFail);
        last.steps().removeLast();
      }
      keys = known;
    }
    steps--;
  }

  private void addMore(boolean mayFail) {
    int left = shape.steps() - steps;
    int missing = shape.transactions() - transactions.size();
    if (left == 0 && missing == 0 && keys == shape.keys() && processes == shape.processes()) {
      answer(0, 0);
    }
    if (left > missing) {
      addStep(mayFail);
    }
    if (left > 0 && missing > 0) {
      addTransaction(mayFail);
    }
  }

  /// Gives the reads, from this step on, all answers. No transaction reads what it has written
  /// itself: that teaches nothing.
  private void answer(int transaction, int step) {
    if (transaction == transactions.size()) {
      consumer.accept(
          new SmallHistory(
              shape,
              transactions.stream()
                  .map(each ->
                      new Transaction(each.process(), List.copyOf(each.steps()), each.committed()))
                  .toList()));
      return;
    }
    List<Step> all = transactions.get(transaction).steps();
    if (step == all.size()) {
      answer(transaction + 1, 0);
      return;
    }
    Step old = all.get(step);
    if (old.kind() == Step.Kind.READ) {
      if (writes(all.subList(0, step), old.key())) {
        return;
      }
      for (long value = 0; value <= written(transaction, old.key()); value++) {
        if (!all.contains(Step.write(old.key(), value))) {
          Object initial = shape.single() ? 0L : Nil.NIL;
          all.set(step, Step.read(old.key(), value == 0 ? initial : value));
          answer(transaction, step + 1);
        }
      }
      all.set(step, old);
    } else {
      answer(transaction, step + 1);
    }
  }

  private static boolean writes(List<Step> steps, Object key) {
    return steps.stream()
        .anyMatch(each -> each.kind() == Step.Kind.WRITE && each.key().equals(key));
  }

  /// The number of writes to a key that a transaction can have seen: they are not called after it.
  private long written(int transaction, Object key) {
    int end = shape.overlapping() ? transactions.size() : transaction;
    return transactions.subList(0, end).stream()
        .flatMap(each -> each.steps().stream())
        .filter(each -> each.kind() == Step.Kind.WRITE && each.key().equals(key))
        .count();
  }
}
