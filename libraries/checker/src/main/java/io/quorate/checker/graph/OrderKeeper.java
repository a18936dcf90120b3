package io.quorate.checker.graph;

import java.util.Arrays;
import java.util.BitSet;

/// Keeps a topological order of a graph while edges are added and removed (Pearce and Kelly, "A
/// dynamic topological sort algorithm for directed acyclic graphs").
///
/// Some edges are fixed. The others have labels, and the last one that was added is the first one
/// to be removed. An edge that would close a cycle is rejected.
final class OrderKeeper {
  private static final int NONE = -1;

  private final Graph after;
  private final Graph before;

  /// For each node its place in the order.
  private final int[] place;

  /// The labelled edges, as a linked list for each node that they leave, and one for each node that
  /// they enter.
  private final IntList sources = new IntList();

  private final IntList targets = new IntList();
  private final IntList labels = new IntList();
  private final IntList nextLeaving = new IntList();
  private final IntList nextEntering = new IntList();
  private final int[] leaving;
  private final int[] entering;

  /// For each node the search that has visited it last, and from where with which label.
  private final int[] search;

  private final int[] from;
  private final int[] label;
  private int searches;

  private final IntList forward = new IntList();
  private final IntList backward = new IntList();

  /// @param fixed the fixed edges, without a cycle
  /// @param order a topological order of the nodes
  OrderKeeper(Graph.Builder fixed, IntList order) {
    after = fixed.build();
    before = fixed.buildReversed();
    place = new int[order.size()];
    for (int i = 0; i < place.length; i++) {
      place[order.get(i)] = i;
    }
    leaving = none(place.length);
    entering = none(place.length);
    search = new int[place.length];
    from = new int[place.length];
    label = new int[place.length];
  }

  private static int[] none(int size) {
    int[] array = new int[size];
    Arrays.fill(array, NONE);
    return array;
  }

  /// The place of a node in the order.
  int place(int node) {
    return place[node];
  }

  /// The number of labelled edges.
  int edges() {
    return sources.size();
  }

  /// Removes the labelled edges that were added last, until so many are left.
  void shorten(int edges) {
    for (int edge = sources.size() - 1; edge >= edges; edge--) {
      leaving[sources.get(edge)] = nextLeaving.get(edge);
      entering[targets.get(edge)] = nextEntering.get(edge);
    }
    sources.shorten(edges);
    targets.shorten(edges);
    labels.shorten(edges);
    nextLeaving.shorten(edges);
    nextEntering.shorten(edges);
  }

  /// Adds an edge, unless it closes a cycle.
  ///
  /// @param cycle if there is one, this contains its other labels
  /// @param nodes if there is a cycle, its nodes are added here
  boolean add(int source, int target, int newLabel, IntList cycle, BitSet nodes) {
    if (place[source] >= place[target]) {
      if (reaches(target, source)) {
        collect(source, target, cycle, nodes);
        return false;
      }
      findBackward(source, place[target]);
      reorder();
    }
    int edge = sources.size();
    sources.add(source);
    targets.add(target);
    labels.add(newLabel);
    nextLeaving.add(leaving[source]);
    nextEntering.add(entering[target]);
    leaving[source] = edge;
    entering[target] = edge;
    return true;
  }

  /// Visits all nodes after `start` that are not after `end` in the order, breadth first.
  private boolean reaches(int start, int end) {
    searches++;
    forward.clear();
    visit(start, NONE, NONE, forward);
    for (int i = 0; i < forward.size(); i++) {
      int node = forward.get(i);
      if (node == end) {
        return true;
      }
      for (int edge = after.firstEdge(node); edge < after.firstEdge(node + 1); edge++) {
        int target = after.target(edge);
        if (search[target] != searches && place[target] <= place[end]) {
          visit(target, node, NONE, forward);
        }
      }
      for (int edge = leaving[node]; edge != NONE; edge = nextLeaving.get(edge)) {
        int target = targets.get(edge);
        if (search[target] != searches && place[target] <= place[end]) {
          visit(target, node, labels.get(edge), forward);
        }
      }
    }
    return false;
  }

  private void visit(int node, int cameFrom, int byLabel, IntList found) {
    search[node] = searches;
    from[node] = cameFrom;
    label[node] = byLabel;
    found.add(node);
  }

  private void collect(int end, int start, IntList cycle, BitSet nodes) {
    cycle.clear();
    for (int node = end; ; node = from[node]) {
      nodes.set(node);
      if (node == start) {
        return;
      }
      if (label[node] != NONE) {
        cycle.add(label[node]);
      }
    }
  }

  /// Visits all nodes before `start` that are not before the place.
  private void findBackward(int start, int placeMin) {
    searches++;
    backward.clear();
    visit(start, NONE, NONE, backward);
    for (int i = 0; i < backward.size(); i++) {
      int node = backward.get(i);
      for (int edge = before.firstEdge(node); edge < before.firstEdge(node + 1); edge++) {
        int source = before.target(edge);
        if (search[source] != searches && place[source] >= placeMin) {
          visit(source, node, NONE, backward);
        }
      }
      for (int edge = entering[node]; edge != NONE; edge = nextEntering.get(edge)) {
        int source = sources.get(edge);
        if (search[source] != searches && place[source] >= placeMin) {
          visit(source, node, NONE, backward);
        }
      }
    }
  }

  /// The nodes that were found keep their places together, but those found backward come first.
  private void reorder() {
    int[] first = byPlace(backward);
    int[] second = byPlace(forward);
    int[] places = new int[first.length + second.length];
    for (int i = 0; i < places.length; i++) {
      places[i] = place[i < first.length ? first[i] : second[i - first.length]];
    }
    Arrays.sort(places);
    for (int i = 0; i < places.length; i++) {
      place[i < first.length ? first[i] : second[i - first.length]] = places[i];
    }
  }

  private int[] byPlace(IntList nodes) {
    long[] sorted = new long[nodes.size()];
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = ((long) place[nodes.get(i)] << Integer.SIZE) | nodes.get(i);
    }
    Arrays.sort(sorted);
    int[] result = new int[sorted.length];
    for (int i = 0; i < result.length; i++) {
      result[i] = (int) sorted[i];
    }
    return result;
  }
}
