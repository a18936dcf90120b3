package io.quorate.checker.order;

import io.quorate.checker.History;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.FifoQueue;
import io.quorate.checker.specification.Specification;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/// Decides by trying all orders, straight from the definitions; for small histories only.
final class BruteForce {
  private BruteForce() {}

  static boolean isLinearizable(Specification<?> specification, History history) {
    return hasOrder(specification, history, Operation::precedes);
  }

  static boolean isSequential(Specification<?> specification, History history) {
    return hasOrder(specification, history, BruteForce::isEarlierOfProcess);
  }

  static boolean isEarlierOfProcess(Operation one, Operation other) {
    return one.process() == other.process() && one.call() < other.call();
  }

  /// The operations of a history, with the steps of a `drain` in its place.
  static List<Operation> steps(Specification<?> specification, History history) {
    return specification instanceof FifoQueue queue
        ? queue.withoutDrains(history.operations())
        : history.operations();
  }

  private static <S> boolean hasOrder(
      Specification<S> specification,
      History history,
      BiPredicate<Operation, Operation> mustPrecede) {
    return canGoOn(
        specification,
        specification.initial(),
        new ArrayList<>(steps(specification, history)),
        mustPrecede);
  }

  private static <S> boolean canGoOn(
      Specification<S> specification,
      S state,
      List<Operation> rest,
      BiPredicate<Operation, Operation> mustPrecede) {
    if (rest.stream().allMatch(Operation::pending)) {
      return true;
    }
    for (int i = 0; i < rest.size(); i++) {
      Operation next = rest.get(i);
      boolean isLaterStep = i > 0 && rest.get(i - 1).call() == next.call();
      if (isLaterStep || rest.stream().anyMatch(each -> mustPrecede.test(each, next))) {
        continue;
      }
      Optional<S> after = specification.apply(state, next);
      if (after.isPresent()) {
        List<Operation> others = new ArrayList<>(rest);
        others.remove(i);
        if (canGoOn(specification, after.get(), others, mustPrecede)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether an order is legal and has all operations that were answered.
  static <S> boolean isProof(
      Specification<S> specification,
      History history,
      List<Operation> order,
      BiPredicate<Operation, Operation> mustPrecede) {
    List<Operation> missing = new ArrayList<>(steps(specification, history));
    S state = specification.initial();
    for (int i = 0; i < order.size(); i++) {
      Operation next = order.get(i);
      Optional<S> after = specification.apply(state, next);
      if (after.isEmpty()
          || !missing.remove(next)
          || order.subList(i + 1, order.size()).stream()
              .anyMatch(each -> mustPrecede.test(each, next))) {
        return false;
      }
      state = after.get();
    }
    return missing.stream().allMatch(Operation::pending);
  }
}
