package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Searches orders for the independent parts of an object.
///
/// A search of one part may need more time than there is, while another part has a violation that
/// is easy to find. So each part gets a short slice of the time first. Those that were not decided
/// start again with a longer one, until the time is up. The repetitions take less time than the
/// last searches.
final class PartSearch {
  private static final long SLICE_NANOS_MIN = 10_000_000;
  private static final int SLICE_FACTOR = 4;

  private final BiFunction<List<Operation>, Budget, SearchResult> search;
  private final Budget budget;
  private final List<Part> parts = new ArrayList<>();
  private Optional<Violation> violation = Optional.empty();
  private Optional<String> limit = Optional.empty();

  /// @param place at which the search ended, as in [SearchResult.NoOrder]
  record Violation(List<Operation> operations, int place) {}

  private static final class Part {
    final List<Operation> operations;
    final int answered;

    /// The greatest number of answered operations that a search has put in order.
    int ordered;

    Part(List<Operation> operations) {
      this.operations = operations;
      answered = (int) operations.stream().filter(each -> !each.pending()).count();
    }
  }

  PartSearch(
      Collection<List<Operation>> parts,
      BiFunction<List<Operation>, Budget, SearchResult> search,
      Budget budget) {
    this.search = search;
    this.budget = budget;
    parts.forEach(each -> this.parts.add(new Part(each)));
  }

  /// Searches until all parts are decided, one of them has no order, or a limit is reached.
  ///
  /// @param found receives the order of each part that has one
  void run(Consumer<SearchResult.OrderFound> found) {
    long slice =
        Math.max(SLICE_NANOS_MIN, budget.leftNanos() / SLICE_FACTOR / Math.max(1, parts.size()));
    List<Part> waiting = parts;
    while (!waiting.isEmpty()) {
      List<Part> undecided = new ArrayList<>();
      for (Part each : waiting) {
        Budget own = waiting.size() == 1 ? budget : budget.atMost(Duration.ofNanos(slice));
        SearchResult result = search.apply(each.operations, own);
        if (result instanceof SearchResult.NoOrder noOrder) {
          violation = Optional.of(new Violation(each.operations, noOrder.place()));
          return;
        }
        if (result instanceof SearchResult.OrderFound order) {
          each.ordered = each.answered;
          found.accept(order);
        } else if (result instanceof SearchResult.LimitReached reached) {
          each.ordered = Math.max(each.ordered, reached.ordered());
          if (own.isTimeUp() && !budget.isTimeUp()) {
            undecided.add(each);
          } else {
            limit = Optional.of(reached.limit());
          }
        }
      }
      waiting = undecided;
      slice *= SLICE_FACTOR;
    }
  }

  Optional<Violation> violation() {
    return violation;
  }

  /// The verdict if there is no violation.
  Verdict verdict() {
    if (limit.isEmpty()) {
      return new Verdict.Holds();
    }
    return new Verdict.Undecided(
        limit.get(),
        parts.stream().mapToInt(each -> each.ordered).sum(),
        parts.stream().mapToInt(each -> each.answered).sum());
  }
}
