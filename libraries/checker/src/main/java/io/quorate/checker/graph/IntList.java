package io.quorate.checker.graph;

import java.util.Arrays;

/// A list of ints that grows.
public final class IntList {
  private static final int SIZE_AT_FIRST = 16;

  private int[] values = new int[SIZE_AT_FIRST];
  private int size;

  public void add(int value) {
    if (size == values.length) {
      values = Arrays.copyOf(values, 2 * size);
    }
    values[size++] = value;
  }

  public int get(int index) {
    return values[index];
  }

  public void set(int index, int value) {
    values[index] = value;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /// Removes the last value.
  public int pop() {
    return values[--size];
  }

  public void clear() {
    size = 0;
  }

  /// Removes the values from an index on.
  public void shorten(int index) {
    size = index;
  }

  public int[] toArray() {
    return Arrays.copyOf(values, size);
  }
}
