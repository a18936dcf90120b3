package io.quorate.checker.graph;

import java.util.Arrays;

/// A set of pairs of numbers from 0. It needs a tenth of the memory of a [java.util.HashSet].
public final class PairSet {
  private static final int SIZE_AT_FIRST = 1 << 10;
  private static final long FREE = -1;

  /// A hash table with open addressing. At most half of it is full.
  private long[] slots = free(SIZE_AT_FIRST);

  private int size;

  private static long[] free(int size) {
    long[] slots = new long[size];
    Arrays.fill(slots, FREE);
    return slots;
  }

  /// Adds a pair.
  ///
  /// @return whether it is new
  public boolean add(int first, int second) {
    if (!put(((long) first << Integer.SIZE) | second)) {
      return false;
    }
    if (++size > slots.length / 2) {
      long[] old = slots;
      slots = free(2 * old.length);
      for (long pair : old) {
        if (pair != FREE) {
          put(pair);
        }
      }
    }
    return true;
  }

  private boolean put(long pair) {
    long hash = pair * 0x9E3779B97F4A7C15L; // spreads ascending numbers
    int slot = (int) (hash >>> Integer.SIZE) & (slots.length - 1);
    while (slots[slot] != FREE) {
      if (slots[slot] == pair) {
        return false;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    slots[slot] = pair;
    return true;
  }
}
