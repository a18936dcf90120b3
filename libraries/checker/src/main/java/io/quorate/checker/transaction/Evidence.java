package io.quorate.checker.transaction;

import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.Paths;
import java.util.BitSet;
import java.util.Optional;

/// Finds the transactions that a violation needs, beginning with the nodes of a cycle.
final class Evidence {
  private static final int NONE = Writes.NONE;

  private final KnownOrder known;
  private final Graph.Builder graph;
  private Optional<ForcedOrder> forced = Optional.empty();

  Evidence(KnownOrder known, Graph.Builder graph) {
    this.known = known;
    this.graph = graph;
  }

  void add(ForcedOrder more) {
    forced = Optional.of(more);
  }

  Finding violation(BitSet nodes) {
    BitSet all = (BitSet) nodes.clone();
    BitSet transactions = new BitSet();
    forced.ifPresent(order -> addReasons(order, all, transactions));
    all.stream()
        .filter(node -> node < known.nodes().size())
        .forEach(node -> transactions.set(known.nodes().transaction(node)));
    return new Finding.Violation(transactions);
  }

  /// Adds the reasons of edges between nodes. They depend only on edges with smaller numbers.
  private void addReasons(ForcedOrder order, BitSet nodes, BitSet transactions) {
    Paths paths = new Paths(graph.build());
    int end = graph.edges();
    for (int pair = order.size() - 1; pair >= 0; pair--) {
      int begin = order.firstEdge(pair);
      if (isUsed(begin, end, nodes)) {
        for (int node : paths.shortest(order.pathFrom(pair), order.pathTo(pair), begin)) {
          nodes.set(node);
        }
        addChain(order.older(pair), transactions);
        addChain(order.newer(pair), transactions);
      }
      end = begin;
    }
  }

  private boolean isUsed(int begin, int end, BitSet nodes) {
    for (int edge = begin; edge < end; edge++) {
      if (nodes.get(graph.source(edge)) && nodes.get(graph.target(edge))) {
        return true;
      }
    }
    return false;
  }

  /// The versions of a chain follow each other because each transaction has read the one before its
  /// own.
  private void addChain(int version, BitSet transactions) {
    int key = known.writes().history.stepKey[version];
    for (int each = known.versions().chain(version);
        each != NONE;
        each = known.versions().next(key, each)) {
      transactions.set(known.writes().transactionOf[each]);
    }
  }
}
