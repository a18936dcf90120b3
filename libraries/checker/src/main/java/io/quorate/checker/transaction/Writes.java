package io.quorate.checker.transaction;

import io.quorate.checker.graph.IntList;
import io.quorate.checker.transaction.Step.Kind;
import io.quorate.checker.transaction.TransactionHistory.Outcome;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/// The steps that wrote each value, and the transactions that count.
///
/// A transaction *counts* if it committed, or if its outcome is unknown and somebody may have read
/// one of its writes. Another unknown transaction can take effect after all others, or not at all,
/// so it is left out.
final class Writes {
  /// No step.
  static final int NONE = -1;

  final TransactionHistory history;

  /// For each step its transaction.
  final int[] transactionOf;

  /// For each transaction whether it counts.
  final BitSet counted = new BitSet();

  /// For each value the last step that wrote it, and did not fail.
  private final int[] writer;

  /// For each value a failed step that wrote it.
  private final int[] failedWriter;

  /// For each write the one before it of the same value.
  private final int[] sameValue;

  /// For each write the one before it of the same transaction to the same key.
  private final int[] ownBefore;

  /// For each write the next one of the same transaction to the same key.
  private final int[] ownAfter;

  private boolean doubtful;

  Writes(TransactionHistory history) {
    this.history = history;
    transactionOf = new int[history.stepKey.length];
    writer = none(history.values.size() + 1);
    failedWriter = none(history.values.size() + 1);
    sameValue = none(history.stepKey.length);
    ownBefore = none(history.stepKey.length);
    ownAfter = none(history.stepKey.length);
    findWriters();
    findCounted();
  }

  /// An array that contains [#NONE].
  static int[] none(int size) {
    int[] steps = new int[size];
    Arrays.fill(steps, NONE);
    return steps;
  }

  /// Whether a transaction counts that may not have taken effect, although that makes a difference:
  /// it has read something itself, and others wrote the same value.
  boolean isDoubtful() {
    return doubtful;
  }

  /// The last step that wrote a value and did not fail, or [#NONE].
  int writer(int value) {
    return writer[value];
  }

  /// A failed step that wrote a value, or [#NONE].
  int failedWriter(int value) {
    return failedWriter[value];
  }

  /// Another step that wrote the same value, or [#NONE]. It finds all if it is called again and
  /// again.
  int sameValue(int step) {
    return sameValue[step];
  }

  /// The write before this one of the same transaction to the same key, or [#NONE].
  int ownBefore(int step) {
    return ownBefore[step];
  }

  /// The next write of the same transaction to the same key, or [#NONE]. Only writes without one
  /// may be read by others.
  int ownAfter(int step) {
    return ownAfter[step];
  }

  /// Whether the step is the last write of a transaction that counts to its key.
  boolean lasts(int step) {
    return history.stepKind[step] != Kind.READ
        && ownAfter[step] == NONE
        && counted.get(transactionOf[step]);
  }

  /// The name of a step's transaction in a sentence about the step.
  Explanation.By by(int step) {
    return new Explanation.By(transactionOf[step], step);
  }

  private void findWriters() {
    int[] lastWrite = none(history.keys.size());
    for (int t = 0; t < history.outcome.length; t++) {
      int[] writers = history.outcome[t] == Outcome.FAILED ? failedWriter : writer;
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        transactionOf[step] = t;
        if (history.stepKind[step] == Kind.READ) {
          continue;
        }
        int key = history.stepKey[step];
        int before = lastWrite[key];
        if (before != NONE && transactionOf[before] == t) {
          ownBefore[step] = before;
          ownAfter[before] = step;
        }
        lastWrite[key] = step;
        int value = history.stepValue[step];
        sameValue[step] = writers[value];
        writers[value] = step;
      }
    }
  }

  /// A committed read shows that the transaction took effect that it read from. If that has read
  /// something itself, as a compare-and-swap of unknown outcome has, the same is true for it.
  private void findCounted() {
    IntList fresh = new IntList();
    for (int t = 0; t < history.outcome.length; t++) {
      if (history.outcome[t] == Outcome.COMMITTED) {
        counted.set(t);
        fresh.add(t);
      }
    }
    for (ObservedKey key : history.keys) {
      int number = key.number;
      for (Object value : key.longest) {
        count(history.values.find(number, value), false, fresh);
      }
    }
    while (!fresh.isEmpty()) {
      int t = fresh.pop();
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        if (history.readsRegister(step)) {
          count(
              history.valueRead(step),
              history.stepValue[step] == TransactionHistory.INITIAL,
              fresh);
        }
      }
    }
  }

  /// Whether the outcome is unknown, but it is known what the transaction has read if it took
  /// effect.
  private boolean isSwap(int transaction) {
    return history.outcome[transaction] == Outcome.UNKNOWN
        && IntStream.range(history.firstStep[transaction], history.endOfSteps[transaction])
            .anyMatch(history::readsRegister);
  }

  /// @param initial whether the value may also be the initial one
  private void count(int value, boolean initial, IntList fresh) {
    for (int step = writer[value]; step != NONE; step = sameValue[step]) {
      doubtful |= isSwap(transactionOf[step]) && (sameValue[writer[value]] != NONE || initial);
      if (!counted.get(transactionOf[step])) {
        counted.set(transactionOf[step]);
        fresh.add(transactionOf[step]);
      }
    }
  }
}
