package io.quorate.checker.order;

import static io.quorate.checker.order.RegisterHistory.NONE;

import java.util.Arrays;

/// The operations on a register that are open at a moment. Each has a slot, and bit sets of slots
/// say what the operations do: [PathSearch] finds its next steps with a few bit operations.
final class OpenOperations {
  private final RegisterHistory history;
  private final int words;

  /// The operation in each slot, [RegisterHistory#NONE] if the slot is free.
  private final int[] operations;

  /// The slots of operations that only read, that only write, and that observe a value.
  final long[] reads;

  final long[] blindWrites;
  final long[] observing;

  /// For each value the slots of the operations that observe it, and of those that write it. Each
  /// set takes [#words] words.
  private final long[] observers;

  private final long[] writers;

  OpenOperations(RegisterHistory history) {
    this.history = history;
    words = Bits.words(history.slots());
    operations = new int[history.slots()];
    reads = new long[words];
    blindWrites = new long[words];
    observing = new long[words];
    observers = new long[words * history.valueCount()];
    writers = new long[words * history.valueCount()];
    Arrays.fill(operations, NONE);
  }

  void call(int operation) {
    int slot = history.slot[operation];
    int observed = history.observes[operation];
    int written = history.writes[operation];
    operations[slot] = operation;
    if (observed == NONE) {
      Bits.set(blindWrites, slot);
    } else {
      Bits.set(observing, slot);
      observers[word(observed, slot)] |= 1L << slot;
    }
    if (written == NONE) {
      Bits.set(reads, slot);
    } else {
      writers[word(written, slot)] |= 1L << slot;
    }
  }

  void answer(int operation) {
    int slot = history.slot[operation];
    int observed = history.observes[operation];
    int written = history.writes[operation];
    operations[slot] = NONE;
    Bits.clear(reads, slot);
    Bits.clear(blindWrites, slot);
    Bits.clear(observing, slot);
    if (observed != NONE) {
      observers[word(observed, slot)] &= ~(1L << slot);
    }
    if (written != NONE) {
      writers[word(written, slot)] &= ~(1L << slot);
    }
  }

  int operation(int slot) {
    return operations[slot];
  }

  private int word(int value, int slot) {
    return value * words + slot / Long.SIZE;
  }

  /// Whether an open operation outside of a set observes the value.
  boolean isObserved(int value, long[] excluded) {
    return hasOutside(excluded, observers, value);
  }

  /// Whether an open operation outside of a set writes the value.
  boolean isWritten(int value, long[] excluded) {
    return hasOutside(excluded, writers, value);
  }

  private boolean hasOutside(long[] excluded, long[] slots, int value) {
    for (int i = 0; i < words; i++) {
      if ((slots[value * words + i] & ~excluded[i]) != 0) {
        return true;
      }
    }
    return false;
  }

  /// The slot of the blind write of the value that is answered first, outside of a set, or
  /// [RegisterHistory#NONE].
  int blindWriter(int value, long[] excluded) {
    int best = NONE;
    for (int i = 0; i < words; i++) {
      long rest = writers[value * words + i] & blindWrites[i] & ~excluded[i];
      for (; rest != 0; rest &= rest - 1) {
        int slot = i * Long.SIZE + Long.numberOfTrailingZeros(rest);
        if (best == NONE
            || history.answeredAt[operations[slot]] < history.answeredAt[operations[best]]) {
          best = slot;
        }
      }
    }
    return best;
  }

  /// Adds the open operations that only read the value to a set.
  void addReaders(int value, long[] set) {
    for (int i = 0; i < words; i++) {
      set[i] |= observers[value * words + i] & reads[i];
    }
  }

  /// Removes the open operations that write the value from a set.
  void removeWriters(int value, long[] set) {
    for (int i = 0; i < words; i++) {
      set[i] &= ~writers[value * words + i];
    }
  }

  /// The different values that open operations outside of a set observe.
  int[] observedValues(long[] excluded) {
    int count = 0;
    int[] values = NO_VALUES;
    for (int i = 0; i < words; i++) {
      for (long rest = observing[i] & ~excluded[i]; rest != 0; rest &= rest - 1) {
        int value = history.observes[operations[i * Long.SIZE + Long.numberOfTrailingZeros(rest)]];
        if (!contains(values, count, value)) {
          values = count == values.length ? Arrays.copyOf(values, count + 4) : values;
          values[count++] = value;
        }
      }
    }
    return count == values.length ? values : Arrays.copyOf(values, count);
  }

  private static final int[] NO_VALUES = {};

  private static boolean contains(int[] values, int count, int wanted) {
    for (int i = 0; i < count; i++) {
      if (values[i] == wanted) {
        return true;
      }
    }
    return false;
  }

  /// All open operations, in the order of their answers.
  int[] byAnswer() {
    return Arrays.stream(operations)
        .filter(each -> each != NONE)
        .boxed()
        .sorted((one, other) -> Integer.compare(history.answeredAt[one], history.answeredAt[other]))
        .mapToInt(Integer::intValue)
        .toArray();
  }
}
