package io.quorate.checker.graph;

import java.util.Arrays;

/// Finds short paths in a graph.
public final class Paths {
  private static final int NONE = -1;

  private final Graph graph;
  private final int[] before;

  public Paths(Graph graph) {
    this.graph = graph;
    before = new int[graph.size()];
  }

  /// The nodes of a shortest path that uses only edges with numbers below a limit. Empty if there
  /// is none.
  public int[] shortest(int from, int to, int numberLimit) {
    if (from == to) {
      return new int[] {from};
    }
    Arrays.fill(before, NONE);
    before[from] = from;
    IntList queue = new IntList();
    queue.add(from);
    for (int i = 0; i < queue.size() && before[to] == NONE; i++) {
      int node = queue.get(i);
      for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
        int target = graph.target(edge);
        if (before[target] == NONE && graph.number(edge) < numberLimit) {
          before[target] = node;
          queue.add(target);
        }
      }
    }
    return before[to] == NONE ? new int[0] : path(from, to);
  }

  private int[] path(int from, int to) {
    IntList path = new IntList();
    path.add(to);
    for (int node = to; node != from; node = before[node]) {
      path.add(before[node]);
    }
    return path.toArray();
  }
}
