package io.quorate.checker.transaction;

import io.quorate.checker.graph.Components;
import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.graph.OrderSolver;
import io.quorate.checker.graph.PairSet;
import io.quorate.checker.graph.ShortestCycle;
import io.quorate.checker.graph.TopologicalOrder;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;

/// Searches an order of the transactions that a level from `snapshot-isolation` allows.
///
/// 1. A cycle in the known order is a violation.
/// 2. The order of versions that is still open is guessed. If the graph has no cycle then, the
///    guess is a proof.
/// 3. More order is derived from what is known ([ForcedOrder]), and the guess is repeated.
/// 4. Versions that take part in the remaining cycles become variables of an [OrderSolver]. All
///    others stay as they are guessed, until they take part in a cycle, too.
final class OrderSearch {
  /// If a round of [ForcedOrder] finds fewer than one in so many edges, the solver finds the others
  /// faster.
  private static final int FEW = 200;

  private final KnownOrder known;
  private final BooleanSupplier isTimeUp;
  private final Graph.Builder graph;
  private final int[] moments;
  private final VersionGuess guess;

  OrderSearch(KnownOrder known, BooleanSupplier isTimeUp) {
    this.known = known;
    this.isTimeUp = isTimeUp;
    graph = known.build();
    moments = known.moments(graph.size());
    guess = new VersionGuess(known);
  }

  Finding run() {
    Evidence evidence = new Evidence(known, graph);
    IntList order = order();
    if (order.size() < graph.size()) {
      return evidence.violation(cycle());
    }
    Optional<Finding> proof = tryGuess(places(order), Optional.empty());
    if (proof.isPresent()) {
      return proof.get();
    }
    Optional<Lines> lines = known.lines(graph.build(), order);
    if (lines.isPresent()) {
      ForcedOrder forced = new ForcedOrder(known, graph, lines.get());
      evidence.add(forced);
      int more;
      do {
        more = forced.extend(order);
        order = order();
        if (order.size() < graph.size()) {
          return evidence.violation(cycle());
        }
        if (isTimeUp.getAsBoolean()) {
          return Finding.Open.timeUp();
        }
      } while (more > graph.edges() / FEW);
    }
    return solve(order, evidence);
  }

  private Finding solve(IntList order, Evidence evidence) {
    Choices choices = new Choices(new OrderSolver(graph, order, isTimeUp));
    IntUnaryOperator place = places(order);
    while (true) {
      Optional<Finding> proof = tryGuess(place, Optional.of(choices));
      if (proof.isPresent()) {
        return proof.get();
      }
      if (isTimeUp.getAsBoolean()) {
        return Finding.Open.timeUp();
      }
      choices.reach *= 2;
      switch (choices.solver.solve()) {
        case POSSIBLE -> place = choices.solver::place;
        case IMPOSSIBLE -> {
          return evidence.violation(choices.solver.cycleNodes());
        }
        case TIME_UP -> {
          return Finding.Open.timeUp();
        }
      }
    }
  }

  /// Guesses an order of versions.
  ///
  /// @param choices receives the pairs of versions that take part in cycles
  private Optional<Finding> tryGuess(IntUnaryOperator place, Optional<Choices> choices) {
    guess.sort(place);
    int before = graph.edges();
    guess.addEdges(graph);
    Graph full = graph.build();
    graph.removeFrom(before);
    IntList order = TopologicalOrder.of(full, moments);
    if (order.size() == full.size()) {
      return Optional.of(new Finding.Order(order));
    }
    choices.ifPresent(each -> guess.findDoubtful(new Components(full), each.reach, each::add));
    return Optional.empty();
  }

  /// The pairs of versions whose order the solver chooses.
  private final class Choices {
    private final OrderSolver solver;
    private final PairSet pairs = new PairSet();

    /// It grows, so that a few rounds are enough.
    private int reach = 1;

    Choices(OrderSolver solver) {
      this.solver = solver;
    }

    private void add(int key, int first, int second) {
      if (pairs.add(Math.min(first, second), Math.max(first, second))) {
        int literal = solver.variable();
        known.addChainOrder(key, first, second, (from, to) -> solver.edge(literal, from, to));
        known.addChainOrder(key, second, first, (from, to) -> solver.edge(literal + 1, from, to));
      }
    }
  }

  private IntList order() {
    return TopologicalOrder.of(graph.build(), moments);
  }

  private static IntUnaryOperator places(IntList order) {
    int[] places = new int[order.size()];
    for (int i = 0; i < places.length; i++) {
      places[order.get(i)] = i;
    }
    return node -> places[node];
  }

  private BitSet cycle() {
    BitSet nodes = new BitSet();
    for (int node : ShortestCycle.of(graph.build(), known.nodes().size())) {
      nodes.set(node);
    }
    return nodes;
  }
}
