package io.quorate.checker.transaction;

import io.quorate.checker.graph.IntList;
import java.util.BitSet;

/// What a search for an order of the transactions has found.
sealed interface Finding {
  /// The level allows the history.
  ///
  /// @param nodes all nodes of the search in an order that proves it
  record Order(IntList nodes) implements Finding {}

  /// The level does not allow what the history shows about some transactions.
  record Violation(BitSet transactions) implements Finding {}

  /// The search has ended without a result.
  ///
  /// @param limit that it has reached, for people
  record Open(String limit) implements Finding {
    static Open timeUp() {
      return new Open("the time limit");
    }
  }
}
