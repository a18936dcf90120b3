package io.quorate.checker.order;

import io.quorate.checker.Operation;
import java.util.List;
import java.util.function.Supplier;

/// The result of a search for a legal order.
sealed interface SearchResult {
  /// There is a legal order.
  ///
  /// @param order builds it when it is asked for. Pending operations that have no effect are left
  ///   out
  record OrderFound(Supplier<List<Operation>> order) implements SearchResult {}

  /// There is no legal order.
  ///
  /// @param place of the answer at which the search ended. The violation shows there or later
  record NoOrder(int place) implements SearchResult {}

  /// The budget is exhausted.
  ///
  /// @param ordered the greatest number of answered operations that were put in order
  record LimitReached(String limit, int ordered) implements SearchResult {}
}
