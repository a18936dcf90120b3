package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Specification;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Removes operations from a history that violates a model, as long as the rest violates it, too.
///
/// [Specification#without] keeps the operations that the others need. So the result proves that the
/// complete history violates the model.
final class Shrinker {
  private final Specification<?> specification;
  private final UnaryOperator<List<Operation>> trim;
  private final Predicate<List<Operation>> isViolated;
  private final Budget budget;

  /// @param trim removes operations that cannot matter
  /// @param isViolated whether some operations violate the model
  /// @param budget the shrinker stops when its time is up
  Shrinker(
      Specification<?> specification,
      UnaryOperator<List<Operation>> trim,
      Predicate<List<Operation>> isViolated,
      Budget budget) {
    this.specification = specification;
    this.trim = trim;
    this.isViolated = isViolated;
    this.budget = budget;
  }

  List<Operation> shrink(List<Operation> operations) {
    List<Operation> rest = operations;
    int before;
    do {
      before = rest.size();
      rest = withoutChunks(rest, specification::readsOnly);
      rest = attempt(rest, trim.apply(rest));
      rest = withoutChunks(rest, operation -> true);
    } while (rest.size() < before);
    return rest;
  }

  /// Removes operations of a kind, at first many at once.
  private List<Operation> withoutChunks(List<Operation> operations, Predicate<Operation> kind) {
    List<Operation> rest = operations;
    for (int size = Math.max(1, operations.size() / 2); size > 0; size /= 2) {
      for (int from = 0; from < rest.size() && !budget.isTimeUp(); ) {
        Set<Operation> gone =
            rest.subList(from, Math.min(from + size, rest.size())).stream()
                .filter(kind)
                .collect(Collectors.toSet());
        List<Operation> all = rest;
        rest = specification.without(all, gone).map(fewer -> attempt(all, fewer)).orElse(all);
        from += rest.size() < all.size() ? 0 : size;
      }
    }
    return rest;
  }

  private List<Operation> attempt(List<Operation> all, List<Operation> fewer) {
    return fewer.size() < all.size() && isViolated.test(fewer) ? fewer : all;
  }
}
