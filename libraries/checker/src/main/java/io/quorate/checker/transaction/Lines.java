package io.quorate.checker.transaction;

import io.quorate.checker.Operation;
import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Distributes the transactions that count over lines. In a line, each transaction comes after the
/// one before it. The fewer lines, the smaller are vector clocks.
final class Lines {
  private static final int NONE = Writes.NONE;

  /// Clocks with more lines cost more than they are worth.
  private static final int SIZE_MAX = 10_000;

  /// For each transaction its line, or [Writes#NONE], and its position there from 1.
  private final int[] line;

  private final int[] position;
  private int size;

  private Lines(int transactions) {
    line = Writes.none(transactions);
    position = new int[transactions];
  }

  /// A line for each process, and one for each transaction that its process does not order.
  static Lines ofProcesses(Writes writes, BitSet unordered) {
    Lines lines = new Lines(writes.history.outcome.length);
    BitSet counted = writes.counted;
    Map<Long, Integer> numbers = new HashMap<>();
    for (int t = counted.nextSetBit(0); t >= 0; t = counted.nextSetBit(t + 1)) {
      lines.line[t] =
          unordered.get(t)
              ? lines.size++
              : numbers.computeIfAbsent(writes.history.process[t], absent -> lines.size++);
    }
    lines.number();
    return lines;
  }

  /// As few lines as possible, in which the transactions do not overlap, and one for each
  /// transaction that time does not order.
  static Lines ofTimes(Writes writes, BitSet unordered) {
    record Free(int end, int line) {}
    Lines lines = new Lines(writes.history.outcome.length);
    PriorityQueue<Free> ends =
        new PriorityQueue<>((one, other) -> Integer.compare(one.end, other.end));
    BitSet counted = writes.counted;
    for (int t = counted.nextSetBit(0); t >= 0; t = counted.nextSetBit(t + 1)) {
      Free first = ends.peek();
      if (unordered.get(t)) {
        lines.line[t] = lines.size++;
        continue;
      }
      if (first != null && first.end < writes.history.call[t]) {
        ends.remove();
        lines.line[t] = first.line;
      } else {
        lines.line[t] = lines.size++;
      }
      if (writes.history.end[t] != Operation.NEVER) {
        ends.add(new Free(writes.history.end[t], lines.line[t]));
      }
    }
    lines.number();
    return lines;
  }

  /// Few lines that the known order allows: each transaction joins a line whose last one comes
  /// before it. Nothing if there would be too many.
  ///
  /// @param counted the transactions to distribute
  static Optional<Lines> ofOrder(Nodes nodes, BitSet counted, Graph graph, IntList order) {
    Lines lines = new Lines(nodes.transactions());
    IntList length = new IntList();
    int[] @Nullable [] clocks = new int[graph.size()][];
    for (int i = 0; i < order.size(); i++) {
      int node = order.get(i);
      int[] clock = clocks[node] == null ? new int[0] : clocks[node];
      clocks[node] = null;
      int t = nodes.transaction(node);
      if (t < nodes.transactions() && counted.get(t)) {
        if (node == nodes.begin(t) && !lines.join(t, clock, length)) {
          return Optional.empty();
        }
        if (node == nodes.commit(t)) {
          clock = Arrays.copyOf(clock, Math.max(clock.length, lines.line[t] + 1));
          clock[lines.line[t]] = lines.position[t];
        }
      }
      for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
        clocks[graph.target(edge)] = latest(clocks[graph.target(edge)], clock);
      }
    }
    lines.size = length.size();
    return Optional.of(lines);
  }

  /// @param clock for each line the number of its transactions that come before this one
  /// @param length for each line the number of its transactions
  private boolean join(int transaction, int[] clock, IntList length) {
    int chosen = 0;
    while (chosen < clock.length && clock[chosen] < length.get(chosen)) {
      chosen++;
    }
    if (chosen == clock.length) {
      chosen = length.size();
      length.add(0);
    }
    length.set(chosen, length.get(chosen) + 1);
    line[transaction] = chosen;
    position[transaction] = length.get(chosen);
    return length.size() <= SIZE_MAX;
  }

  private static int[] latest(int @Nullable [] one, int[] other) {
    if (one == null) {
      return other.clone();
    }
    int[] latest = one.length < other.length ? Arrays.copyOf(one, other.length) : one;
    for (int i = 0; i < other.length; i++) {
      latest[i] = Math.max(latest[i], other[i]);
    }
    return latest;
  }

  private void number() {
    int[] length = new int[size];
    for (int t = 0; t < line.length; t++) {
      if (line[t] != NONE) {
        position[t] = ++length[line[t]];
      }
    }
  }

  /// The number of lines.
  int size() {
    return size;
  }

  /// All transactions that count, by line and position.
  int[] transactions() {
    int[] first = new int[size + 1];
    for (int each : line) {
      if (each != NONE) {
        first[each + 1]++;
      }
    }
    for (int i = 0; i < size; i++) {
      first[i + 1] += first[i];
    }
    int[] sorted = new int[first[size]];
    for (int t = 0; t < line.length; t++) {
      if (line[t] != NONE) {
        sorted[first[line[t]] + position[t] - 1] = t;
      }
    }
    return sorted;
  }

  int line(int transaction) {
    return line[transaction];
  }

  int position(int transaction) {
    return position[transaction];
  }
}
