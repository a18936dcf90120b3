package io.quorate.checker.transaction;

import io.quorate.checker.transaction.Step.Kind;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Finds a small part of a history that violates a level by itself.
final class Reduction {
  private static final int GROWTH_MAX = 3;

  private final TransactionHistory history;
  private final Writes writes;
  private final Predicate<TransactionHistory> isViolated;
  private final BooleanSupplier isTimeUp;

  /// The part that is known to violate the level.
  private BitSet transactions = new BitSet();

  private BitSet steps = new BitSet();

  Reduction(Accesses accesses, Predicate<TransactionHistory> isViolated, BooleanSupplier isTimeUp) {
    this.history = accesses.history();
    this.writes = accesses.writes();
    this.isViolated = isViolated;
    this.isTimeUp = isTimeUp;
  }

  /// @param involved transactions that take part in the violation
  TransactionHistory reduce(BitSet involved) {
    if (!isProof(involved)) {
      transactions = writes.counted;
      steps = stepsOf(transactions);
    }
    removeTransactions();
    removeSteps();
    return part(transactions, steps);
  }

  /// Whether some transactions, with few others that they have read from, violate the level.
  boolean isProof(BitSet involved) {
    BitSet more = (BitSet) involved.clone();
    for (int i = 0; i <= GROWTH_MAX; i++) {
      if (keepIfViolated(more, stepsOf(more))) {
        return true;
      }
      grow(more);
    }
    return false;
  }

  private BitSet stepsOf(BitSet some) {
    BitSet all = new BitSet();
    some.stream().forEach(each -> all.set(history.firstStep[each], history.endOfSteps[each]));
    return all;
  }

  private boolean keepIfViolated(BitSet fewer, BitSet fewerSteps) {
    if (isTimeUp.getAsBoolean() || !isViolated.test(part(fewer, fewerSteps))) {
      return false;
    }
    transactions = (BitSet) fewer.clone();
    steps = fewerSteps;
    return true;
  }

  /// If several transactions wrote the value of a read, the read says nothing without all of them.
  private TransactionHistory part(BitSet some, BitSet someSteps) {
    BitSet clear = (BitSet) someSteps.clone();
    for (int step = clear.nextSetBit(0); step >= 0; step = clear.nextSetBit(step + 1)) {
      if (history.readsRegister(step)) {
        int writer = writes.writer(history.valueRead(step));
        boolean ambiguous =
            writer != Writes.NONE
                && (writes.sameValue(writer) != Writes.NONE
                    || history.stepValue[step] == TransactionHistory.INITIAL);
        for (; ambiguous && writer != Writes.NONE; writer = writes.sameValue(writer)) {
          if (!someSteps.get(writer)) {
            clear.clear(step);
          }
        }
      }
    }
    return history.part(some, clear);
  }

  /// Adds those from which the transactions have read, and those that have read the longest lists.
  private void grow(BitSet some) {
    BitSet more = new BitSet();
    some.stream()
        .forEach(t -> {
          for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
            if (history.readsRegister(step)) {
              for (int writer = writes.writer(history.valueRead(step));
                  writer != Writes.NONE;
                  writer = writes.sameValue(writer)) {
                more.set(writes.transactionOf[writer]);
              }
            }
            int reader = history.keys.get(history.stepKey[step]).longestReader;
            if (reader != Writes.NONE) {
              more.set(writes.transactionOf[reader]);
            }
          }
        });
    some.or(more);
  }

  /// Removes transactions, at first many at once.
  private void removeTransactions() {
    int[] all = transactions.stream().toArray();
    for (int size = Math.max(1, all.length / 2); size > 0; size /= 2) {
      for (int from = 0; from < all.length; from += size) {
        BitSet fewer = (BitSet) transactions.clone();
        for (int i = from; i < Math.min(from + size, all.length); i++) {
          fewer.clear(all[i]);
        }
        if (!fewer.equals(transactions)) {
          BitSet rest = stepsOf(fewer);
          rest.and(steps);
          keepIfViolated(fewer, rest);
        }
      }
    }
  }

  /// Removes steps, but no write that a later read of the same transaction has returned, too. All
  /// appends of a transaction to a key stay together.
  private void removeSteps() {
    for (int t : transactions.stream().toArray()) {
      BitSet kept = new BitSet();
      for (int step = history.endOfSteps[t] - 1; step >= history.firstStep[t]; step--) {
        boolean read = history.stepKind[step] == Kind.READ;
        if (!steps.get(step) || (!read && kept.get(history.stepKey[step]))) {
          continue;
        }
        BitSet fewer = (BitSet) steps.clone();
        fewer.andNot(history.sameAppends(t, step));
        if (!keepIfViolated(transactions, fewer) && history.stepKind[step] != Kind.WRITE) {
          kept.set(history.stepKey[step]);
        }
      }
    }
  }
}
