package io.quorate.checker.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.graph.OrderSolver.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

/// The solver against all choices.
class OrderSolverTest {
  private static final int PROBLEMS = 2_000;
  private static final int NODES = 7;

  /// An edge that is there if a literal is true.
  private record Edge(int literal, int from, int to) {}

  @Test
  void small_problems_are_solved_right() {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(2);
    int possible = 0;
    for (int i = 0; i < PROBLEMS; i++) {
      Graph.Builder fixed = new Graph.Builder(NODES);
      for (int from = 0; from + 1 < NODES; from += 2) {
        fixed.edge(from, from + 1 + random.nextInt(NODES - from - 1));
      }
      IntList order = TopologicalOrder.of(fixed.build(), new int[NODES]);
      OrderSolver solver = new OrderSolver(fixed, order, () -> false);
      List<Edge> edges = new ArrayList<>();
      int variables = 2 + random.nextInt(7);
      for (int variable = 0; variable < variables; variable++) {
        int literal = solver.variable();
        for (int edge = 0; edge < 4; edge++) {
          int from = random.nextInt(NODES);
          int to = (from + 1 + random.nextInt(NODES - 1)) % NODES;
          edges.add(new Edge(literal + edge % 2, from, to));
          solver.edge(literal + edge % 2, from, to);
        }
      }
      boolean expected = isPossible(fixed, edges, variables);
      possible += expected ? 1 : 0;
      assertThat(solver.solve()).isEqualTo(expected ? Result.POSSIBLE : Result.IMPOSSIBLE);
      if (expected) {
        assertThat(edges)
            .filteredOn(edge -> solver.isTrue(edge.literal))
            .allMatch(edge -> solver.place(edge.from) < solver.place(edge.to));
      }
    }
    assertThat(possible).isBetween(PROBLEMS / 10, PROBLEMS - PROBLEMS / 10);
  }

  private static boolean isPossible(Graph.Builder fixed, List<Edge> edges, int variables) {
    int before = fixed.edges();
    boolean possible = false;
    for (int choice = 0; choice < 1 << variables && !possible; choice++) {
      for (Edge edge : edges) {
        if ((choice >> (edge.literal / 2) & 1) == edge.literal % 2) {
          fixed.edge(edge.from, edge.to);
        }
      }
      possible = TopologicalOrder.of(fixed.build(), new int[NODES]).size() == NODES;
      fixed.removeFrom(before);
    }
    return possible;
  }
}
