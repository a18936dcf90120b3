package io.quorate.checker.transaction;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Gives each value of each key a number: 1, 2, 3, ...
///
/// A hash table with open addressing. It needs a third of the memory of a [java.util.HashMap].
final class ValueNumbers {
  /// The number of a value that is not known.
  static final int NONE = 0;

  private static final int SIZE_AT_FIRST = 1 << 10;

  /// Numbers by hash. The size is a power of two, and at most half of the slots are full.
  private int[] slots = new int[SIZE_AT_FIRST];

  private int[] keys = new int[SIZE_AT_FIRST / 2];
  private @Nullable Object[] values = new Object[SIZE_AT_FIRST / 2];
  private int size;

  /// The greatest number.
  int size() {
    return size;
  }

  /// The number of a value, which is added if it is new.
  int add(int key, Object value) {
    int slot = slot(key, value);
    if (slots[slot] == NONE) {
      if (size + 1 == keys.length) {
        grow();
        slot = slot(key, value);
      }
      size++;
      slots[slot] = size;
      keys[size] = key;
      values[size] = value;
    }
    return slots[slot];
  }

  /// The number of a value, or [#NONE].
  int find(int key, Object value) {
    return slots[slot(key, value)];
  }

  Object value(int number) {
    Object value = values[number];
    if (value == null) {
      throw new IllegalArgumentException("no value has the number " + number);
    }
    return value;
  }

  /// The slot that contains the value, or the free one for it.
  private int slot(int key, Object value) {
    int slot = hash(key, value) & (slots.length - 1);
    while (slots[slot] != NONE
        && (keys[slots[slot]] != key || !value.equals(values[slots[slot]]))) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private static int hash(int key, Object value) {
    int hash = (key * 31 + value.hashCode()) * 0x9E3779B9; // spreads ascending numbers
    return hash ^ (hash >>> 16);
  }

  private void grow() {
    slots = new int[2 * slots.length];
    keys = Arrays.copyOf(keys, slots.length / 2);
    values = Arrays.copyOf(values, slots.length / 2);
    for (int number = 1; number <= size; number++) {
      Object value = value(number);
      slots[slot(keys[number], value)] = number;
    }
  }
}
