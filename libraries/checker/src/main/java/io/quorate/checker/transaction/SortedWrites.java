package io.quorate.checker.transaction;

import java.util.Arrays;

/// The last writes of each transaction to each key, sorted by key.
final class SortedWrites {
  private final TransactionHistory history;
  private final int[] first;
  private final int[] steps;

  SortedWrites(Writes writes) {
    history = writes.history;
    first = new int[history.outcome.length + 1];
    int[] found = new int[history.stepKey.length];
    int size = 0;
    long[] sorted = new long[0];
    for (int t = 0; t < history.outcome.length; t++) {
      first[t] = size;
      int count = history.endOfSteps[t] - history.firstStep[t];
      sorted = sorted.length < count ? new long[2 * count] : sorted;
      count = 0;
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        if (writes.lasts(step)) {
          sorted[count++] = ((long) history.stepKey[step] << Integer.SIZE) | step;
        }
      }
      Arrays.sort(sorted, 0, count);
      for (int i = 0; i < count; i++) {
        found[size++] = (int) sorted[i];
      }
    }
    first[history.outcome.length] = size;
    steps = Arrays.copyOf(found, size);
  }

  /// The index of the first write of a transaction. The others follow, up to that of the next one.
  int first(int transaction) {
    return first[transaction];
  }

  int size(int transaction) {
    return first[transaction + 1] - first[transaction];
  }

  int step(int index) {
    return steps[index];
  }

  /// The last write of a transaction to a key, or [Writes#NONE].
  int find(int transaction, int key) {
    int low = first[transaction];
    int high = first[transaction + 1] - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int found = history.stepKey[steps[middle]];
      if (found == key) {
        return steps[middle];
      }
      if (found < key) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return Writes.NONE;
  }
}
