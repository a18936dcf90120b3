package io.quorate.checker.graph;

import java.util.Arrays;

/// Finds a short cycle of a graph, by breadth-first search from the nodes of its smallest knots.
///
/// Helper nodes stand for many edges at once, so they do not count.
public final class ShortestCycle {
  private static final int NONE = -1;

  /// The search ends after so many visits of nodes. A cycle is short enough then.
  private static final long VISITS_MAX = 20_000_000;

  private final Graph graph;
  private final Components components;
  private final int helpersFrom;

  /// For each node the node before it on the shortest path, and the start of the search that has
  /// found it.
  private final int[] before;

  private final int[] search;
  private int[] best = {};
  private int bestLength = Integer.MAX_VALUE;
  private long visits;

  private ShortestCycle(Graph graph, int helpersFrom) {
    this.graph = graph;
    this.helpersFrom = helpersFrom;
    components = new Components(graph);
    before = new int[graph.size()];
    search = new int[graph.size()];
    Arrays.fill(search, NONE);
  }

  /// The nodes of a cycle without helper nodes, in the order of its edges. Empty if there is none.
  ///
  /// @param helpersFrom the first helper node: all nodes from there are. They have no cycles of
  ///   their own
  public static int[] of(Graph graph, int helpersFrom) {
    ShortestCycle cycle = new ShortestCycle(graph, helpersFrom);
    cycle.searchAll();
    return cycle.best;
  }

  private void searchAll() {
    int[] starts = new int[helpersFrom];
    int size = 0;
    for (int node = 0; node < helpersFrom; node++) {
      if (components.size(components.of(node)) > 1) {
        starts[size++] = node;
      }
    }
    long[] bySize = new long[size];
    for (int i = 0; i < size; i++) {
      bySize[i] = ((long) components.size(components.of(starts[i])) << Integer.SIZE) | starts[i];
    }
    Arrays.sort(bySize);
    for (int i = 0; i < size && visits < VISITS_MAX && bestLength > 2; i++) {
      searchFrom((int) bySize[i]);
    }
  }

  /// A helper node has the distance of the node before it, so it is visited at once. Others wait
  /// for the next round.
  private void searchFrom(int start) {
    IntList round = new IntList();
    round.add(start);
    search[start] = start;
    for (int length = 1; length < bestLength && !round.isEmpty(); length++) {
      IntList next = new IntList();
      while (!round.isEmpty()) {
        int node = round.pop();
        visits++;
        for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
          int target = graph.target(edge);
          if (target == start) {
            before[start] = node;
            keep(start, length);
            return;
          }
          if (search[target] != start && components.of(target) == components.of(start)) {
            search[target] = start;
            before[target] = node;
            (target < helpersFrom ? next : round).add(target);
          }
        }
      }
      round = next;
    }
  }

  private void keep(int start, int length) {
    int[] cycle = new int[length];
    int place = length;
    int node = start;
    do {
      node = before[node];
      if (node < helpersFrom) {
        cycle[--place] = node;
      }
    } while (node != start);
    best = cycle;
    bestLength = length;
  }
}
