package io.quorate.checker.session;

import io.quorate.checker.graph.IntList;
import java.util.function.IntConsumer;

/// The steps of one session that access one key, ascending.
final class Accesses {
  final int session;

  private final IntList steps = new IntList();

  /// For each of the steps the last write and the last read up to it, or [Steps#NONE].
  private final IntList lastWrites = new IntList();

  private final IntList lastReads = new IntList();

  Accesses(int session) {
    this.session = session;
  }

  void add(int step, boolean isRead) {
    lastWrites.add(isRead ? last(lastWrites) : step);
    lastReads.add(isRead ? step : last(lastReads));
    steps.add(step);
  }

  private static int last(IntList steps) {
    return steps.isEmpty() ? Steps.NONE : steps.get(steps.size() - 1);
  }

  int first() {
    return steps.get(0);
  }

  /// The last write before a step, or [Steps#NONE].
  int writeBefore(int step) {
    int index = indexBefore(step);
    return index < 0 ? Steps.NONE : lastWrites.get(index);
  }

  /// The last read before a step, or [Steps#NONE].
  int readBefore(int step) {
    int index = indexBefore(step);
    return index < 0 ? Steps.NONE : lastReads.get(index);
  }

  /// The index of the last of these steps that comes before a step.
  private int indexBefore(int step) {
    int low = 0;
    int high = steps.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (steps.get(middle) < step) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// Calls back with each read, in their order.
  void forEachRead(IntConsumer consumer) {
    for (int i = 0; i < steps.size(); i++) {
      if (lastReads.get(i) == steps.get(i)) {
        consumer.accept(steps.get(i));
      }
    }
  }
}
