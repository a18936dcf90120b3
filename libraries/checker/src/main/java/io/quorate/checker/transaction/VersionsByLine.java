package io.quorate.checker.transaction;

import io.quorate.checker.graph.IntList;
import java.util.Arrays;
import java.util.function.IntPredicate;

/// Finds the last version of a key that each line has written before some position.
final class VersionsByLine {
  private final Writes writes;
  private final Lines lines;

  /// Versions by key, line and position. A group contains those of one key and line.
  private final int[] versions;

  /// For each of these versions the position of its transaction.
  private final int[] positions;

  private final IntList firstOfGroup = new IntList();
  private final int[] firstGroup;

  /// @param keys the keys that matter
  VersionsByLine(Writes writes, Lines lines, IntPredicate keys) {
    this.writes = writes;
    this.lines = lines;
    firstGroup = new int[writes.history.keys.size() + 1];
    int[] unsorted = findVersions(keys);
    long[] order = new long[unsorted.length];
    for (int i = 0; i < order.length; i++) {
      order[i] = (group(unsorted[i]) << Integer.SIZE) | i;
    }
    Arrays.sort(order);
    versions = new int[order.length];
    positions = new int[order.length];
    for (int i = 0; i < order.length; i++) {
      versions[i] = unsorted[(int) order[i]];
      positions[i] = lines.position(writes.transactionOf[versions[i]]);
      if (i == 0 || group(versions[i]) != group(versions[i - 1])) {
        firstOfGroup.add(i);
        firstGroup[writes.history.stepKey[versions[i]] + 1]++;
      }
    }
    firstOfGroup.add(versions.length);
    for (int key = 1; key < firstGroup.length; key++) {
      firstGroup[key] += firstGroup[key - 1];
    }
  }

  /// The versions by line and position.
  private int[] findVersions(IntPredicate keys) {
    IntList found = new IntList();
    TransactionHistory history = writes.history;
    for (int t : lines.transactions()) {
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        if (writes.lasts(step) && keys.test(history.stepKey[step])) {
          found.add(step);
        }
      }
    }
    return found.toArray();
  }

  private long group(int version) {
    return (long) writes.history.stepKey[version] * lines.size()
        + lines.line(writes.transactionOf[version]);
  }

  /// The first group of a key. Those of other lines follow, up to the first group of the next key.
  int firstGroup(int key) {
    return firstGroup[key];
  }

  int line(int group) {
    return lines.line(writes.transactionOf[versions[firstOfGroup.get(group)]]);
  }

  /// The last version of a group up to a position that another transaction wrote, or [Writes#NONE].
  int last(int group, int positionMax, int except) {
    int from = firstOfGroup.get(group);
    int low = from;
    int high = firstOfGroup.get(group + 1);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (positions[middle] <= positionMax) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int index = low - 1;
    if (index >= from && writes.transactionOf[versions[index]] == except) {
      index--;
    }
    return index < from ? Writes.NONE : versions[index];
  }
}
