package io.quorate.checker.graph;

import java.util.Arrays;

/// The strongly connected components of a graph (Tarjan, "Depth-first search and linear graph
/// algorithms"). Two nodes are in the same component if they are on a common cycle.
public final class Components {
  private static final int NONE = -1;

  private final Graph graph;
  private final int[] component;
  private final IntList sizes = new IntList();

  /// For each node the number of its visit, and the smallest visit that it can reach.
  private final int[] visit;

  private final int[] low;
  private final IntList path = new IntList();
  private final IntList stack = new IntList();
  private int visits;

  public Components(Graph graph) {
    this.graph = graph;
    component = new int[graph.size()];
    visit = new int[graph.size()];
    low = new int[graph.size()];
    Arrays.fill(component, NONE);
    Arrays.fill(visit, NONE);
    int[] nextEdge = new int[graph.size()];
    for (int node = 0; node < graph.size(); node++) {
      if (visit[node] == NONE) {
        visitAll(node, nextEdge);
      }
    }
  }

  /// The number of components.
  public int size() {
    return sizes.size();
  }

  /// The component of a node. Edges lead to the same component or to one with a smaller number.
  public int of(int node) {
    return component[node];
  }

  /// The number of nodes in a component.
  public int size(int number) {
    return sizes.get(number);
  }

  private void visitAll(int root, int[] nextEdge) {
    enter(root, nextEdge);
    while (!path.isEmpty()) {
      int node = path.get(path.size() - 1);
      if (nextEdge[node] == graph.firstEdge(node + 1)) {
        path.pop();
        leave(node);
      } else {
        int target = graph.target(nextEdge[node]++);
        if (visit[target] == NONE) {
          enter(target, nextEdge);
        } else if (component[target] == NONE) {
          low[node] = Math.min(low[node], visit[target]);
        }
      }
    }
  }

  private void enter(int node, int[] nextEdge) {
    visit[node] = visits;
    low[node] = visits++;
    nextEdge[node] = graph.firstEdge(node);
    path.add(node);
    stack.add(node);
  }

  private void leave(int node) {
    if (!path.isEmpty()) {
      int parent = path.get(path.size() - 1);
      low[parent] = Math.min(low[parent], low[node]);
    }
    if (low[node] == visit[node]) {
      int size = 0;
      int member;
      do {
        member = stack.pop();
        component[member] = sizes.size();
        size++;
      } while (member != node);
      sizes.add(size);
    }
  }
}
