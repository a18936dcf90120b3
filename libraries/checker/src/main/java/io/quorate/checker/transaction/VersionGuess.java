package io.quorate.checker.transaction;

import io.quorate.checker.graph.Components;
import io.quorate.checker.graph.Graph;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/// A guessed order of the open chains of each key.
final class VersionGuess {
  private final KnownOrder known;
  private final Versions versions;
  private final int keys;

  /// The first versions of the chains, by key and then in the guessed order.
  private final int[] heads;

  /// Receives the first versions of two chains in their guessed order.
  interface Pairs {
    void add(int key, int first, int second);
  }

  VersionGuess(KnownOrder known) {
    this.known = known;
    this.versions = known.versions();
    keys = known.writes().history.keys.size();
    heads = new int[versions.firstHead(keys)];
    for (int i = 0; i < heads.length; i++) {
      heads[i] = versions.head(i);
    }
  }

  /// Puts the chains in the order in which their first versions are committed.
  ///
  /// @param place the place of each node
  void sort(IntUnaryOperator place) {
    for (int key = 0; key < keys; key++) {
      if (!versions.isOpen(key)) {
        continue;
      }
      int from = versions.firstHead(key);
      long[] sorted = new long[versions.firstHead(key + 1) - from];
      for (int i = 0; i < sorted.length; i++) {
        int commit = known.nodes().commit(known.writes().transactionOf[heads[from + i]]);
        sorted[i] = ((long) place.applyAsInt(commit) << Integer.SIZE) | heads[from + i];
      }
      Arrays.sort(sorted);
      for (int i = 0; i < sorted.length; i++) {
        heads[from + i] = (int) sorted[i];
      }
    }
  }

  /// Adds the edges between neighbours. All others follow from these.
  void addEdges(Graph.Builder graph) {
    for (int key = 0; key < keys; key++) {
      for (int i = versions.firstHead(key); i + 1 < versions.firstHead(key + 1); i++) {
        known.addChainOrder(key, heads[i], heads[i + 1], graph::edge);
      }
    }
  }

  /// Finds the pairs that may have to be in another order.
  ///
  /// @param components of the graph with the edges between neighbours
  /// @param reach if two neighbours take part in a cycle, so may others up to this distance from
  ///   them
  void findDoubtful(Components components, int reach, Pairs pairs) {
    for (int key = 0; key < keys; key++) {
      int from = versions.firstHead(key);
      int to = versions.firstHead(key + 1);
      for (int i = from; i + 1 < to; i++) {
        if (isInCycle(key, i, components)) {
          for (int first = Math.max(from, i - reach); first <= i; first++) {
            for (int second = i + 1; second <= Math.min(to - 1, i + 1 + reach); second++) {
              pairs.add(key, heads[first], heads[second]);
            }
          }
        }
      }
    }
  }

  private boolean isInCycle(int key, int index, Components components) {
    boolean[] found = new boolean[1];
    known.addChainOrder(
        key,
        heads[index],
        heads[index + 1],
        (from, to) -> found[0] |= components.of(from) == components.of(to));
    return found[0];
  }
}
