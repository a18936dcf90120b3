package io.quorate.checker.graph;

/// The edges of a directed graph, sorted by their first node. Edges may be duplicated.
public final class Graph {
  private final int[] firstEdge;
  private final int[] targets;
  private final int[] numbers;

  private Graph(int[] firstEdge, int[] targets, int[] numbers) {
    this.firstEdge = firstEdge;
    this.targets = targets;
    this.numbers = numbers;
  }

  /// The number of nodes.
  public int size() {
    return firstEdge.length - 1;
  }

  /// The number of edges.
  public int edges() {
    return targets.length;
  }

  /// The index of the first edge that leaves a node. The others follow, up to the first edge of the
  /// next node.
  public int firstEdge(int node) {
    return firstEdge[node];
  }

  /// The node that an edge enters.
  public int target(int edge) {
    return targets[edge];
  }

  /// The number that the edge has in the [Builder].
  public int number(int edge) {
    return numbers[edge];
  }

  /// The smallest number of an edge from one node to another one, or -1 if there is none.
  public int find(int from, int to) {
    for (int edge = firstEdge[from]; edge < firstEdge[from + 1]; edge++) {
      if (targets[edge] == to) {
        return numbers[edge];
      }
    }
    return -1;
  }

  /// Collects nodes and edges. It can build a graph several times, and more edges can be added
  /// after that.
  public static final class Builder {
    private final IntList sources = new IntList();
    private final IntList targets = new IntList();
    private int nodes;

    /// @param nodes the number of nodes at first
    public Builder(int nodes) {
      this.nodes = nodes;
    }

    /// Adds a node.
    ///
    /// @return its number
    public int node() {
      return nodes++;
    }

    /// Adds an edge.
    ///
    /// @return its number
    public int edge(int from, int to) {
      sources.add(from);
      targets.add(to);
      return sources.size() - 1;
    }

    /// The number of nodes.
    public int size() {
      return nodes;
    }

    /// The number of edges.
    public int edges() {
      return sources.size();
    }

    public int source(int number) {
      return sources.get(number);
    }

    public int target(int number) {
      return targets.get(number);
    }

    /// Removes the edges from a number on.
    public void removeFrom(int number) {
      sources.shorten(number);
      targets.shorten(number);
    }

    public Graph build() {
      return build(edges());
    }

    /// The graph with only the first edges.
    public Graph build(int edges) {
      return sorted(sources, targets, edges);
    }

    /// The graph with all edges in the other direction.
    public Graph buildReversed() {
      return sorted(targets, sources, edges());
    }

    private Graph sorted(IntList from, IntList to, int edges) {
      int[] end = new int[nodes + 1];
      for (int i = 0; i < edges; i++) {
        end[from.get(i)]++;
      }
      for (int node = 1; node <= nodes; node++) {
        end[node] += end[node - 1];
      }
      int[] sorted = new int[edges];
      int[] numbers = new int[edges];
      for (int i = edges - 1; i >= 0; i--) {
        int place = --end[from.get(i)];
        sorted[place] = to.get(i);
        numbers[place] = i;
      }
      return new Graph(end, sorted, numbers);
    }
  }
}
