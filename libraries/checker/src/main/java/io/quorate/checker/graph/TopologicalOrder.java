package io.quorate.checker.graph;

/// An order of the nodes of a graph that respects all edges (Kahn's algorithm).
public final class TopologicalOrder {
  private TopologicalOrder() {}

  /// The order is shorter than the graph if that has a cycle. Then it contains the nodes that no
  /// cycle leads to.
  ///
  /// @param priority of the nodes that can come next, the one with the smallest priority does
  public static IntList of(Graph graph, int[] priority) {
    int[] entering = new int[graph.size()];
    for (int edge = 0; edge < graph.edges(); edge++) {
      entering[graph.target(edge)]++;
    }
    IntHeap ready = new IntHeap(priority);
    for (int node = 0; node < graph.size(); node++) {
      if (entering[node] == 0) {
        ready.add(node);
      }
    }
    IntList order = new IntList();
    while (!ready.isEmpty()) {
      int node = ready.poll();
      order.add(node);
      for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
        if (--entering[graph.target(edge)] == 0) {
          ready.add(graph.target(edge));
        }
      }
    }
    return order;
  }
}
