package io.quorate.checker.graph;

import java.util.Arrays;

/// A priority queue of nodes. Of equal ones the node with the smallest number is the first.
final class IntHeap {
  private static final int SIZE_AT_FIRST = 64;

  private final int[] priority;

  /// Priorities (high half) with their nodes (low half) as a binary heap from index 1.
  private long[] heap = new long[SIZE_AT_FIRST];

  private int size;

  IntHeap(int[] priority) {
    this.priority = priority;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(int node) {
    if (++size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * heap.length);
    }
    long added = ((long) priority[node] << Integer.SIZE) | node;
    int place = size;
    while (place > 1 && heap[place / 2] > added) {
      heap[place] = heap[place / 2];
      place /= 2;
    }
    heap[place] = added;
  }

  int poll() {
    int node = (int) heap[1];
    long last = heap[size--];
    int place = 1;
    while (2 * place <= size) {
      int child = 2 * place;
      if (child < size && heap[child + 1] < heap[child]) {
        child++;
      }
      if (heap[child] >= last) {
        break;
      }
      heap[place] = heap[child];
      place = child;
    }
    heap[place] = last;
    return node;
  }
}
