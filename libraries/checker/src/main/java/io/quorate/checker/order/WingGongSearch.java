package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Specification;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches a legal order of the operations on any object, depth first, and does not visit the same
/// position and state twice (Wing and Gong, "Testing and verifying concurrent objects"; Lowe,
/// "Testing for linearizability").
///
/// Three rules avoid useless orders:
/// - A read that fits the state is taken at once, and no alternative is tried, since it changes
///   nothing.
/// - The [Frontier] lists the candidates by the order of their answers. A later one comes first
///   only if an earlier one does not fit.
/// - A pending operation is taken only if it changes the state, and only if the next operation
///   needs it: otherwise an order without it is as good.
final class WingGongSearch<S> {
  private static final long VISITED_BYTES = 160;

  private final Specification<S> specification;
  private final Frontier front;
  private final Budget budget;
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Set<Visited> visited = new HashSet<>();
  private int furthestBarrier = -1;
  private int mostTaken;

  /// A position and a state that the search has visited.
  private record Visited(Position position, Object state) {}

  /// One place of the order, with the operations that can have it.
  private final class Step {
    final S state;
    final Operation[] candidates;

    /// The state before the last operation, if that operation is pending.
    final @Nullable S stateBeforePending;

    int tried;
    @Nullable Operation taken;

    Step(S state, @Nullable S stateBeforePending) {
      this.state = state;
      this.candidates = promising(state, front.candidates());
      this.stateBeforePending = stateBeforePending;
    }
  }

  WingGongSearch(Specification<S> specification, Frontier front, Budget budget) {
    this.specification = specification;
    this.front = front;
    this.budget = budget;
  }

  SearchResult run() {
    if (front.complete()) {
      return new SearchResult.OrderFound(List::of);
    }
    steps.push(new Step(specification.initial(), null));
    while (!steps.isEmpty()) {
      if (budget.isExhausted()) {
        return new SearchResult.LimitReached(budget.reason(), mostTaken);
      }
      furthestBarrier = Math.max(furthestBarrier, front.barrier());
      if (advance(steps.element())) {
        return new SearchResult.OrderFound(this::order);
      }
    }
    return new SearchResult.NoOrder(furthestBarrier);
  }

  private List<Operation> order() {
    List<Operation> order = new ArrayList<>();
    steps
        .descendingIterator()
        .forEachRemaining(each -> Optional.ofNullable(each.taken).ifPresent(order::add));
    return order;
  }

  /// Tries the next candidate.
  ///
  /// @return whether the order is complete
  private boolean advance(Step step) {
    if (step.taken != null) {
      front.undo(step.taken);
      step.taken = null;
    }
    if (step.tried == step.candidates.length) {
      steps.pop();
      return false;
    }
    Operation next = step.candidates[step.tried++];
    Optional<S> after = specification.apply(step.state, next);
    if (after.isEmpty()
        || (next.pending() && after.get().equals(step.state))
        || isPendingUseless(step, next, after.get())) {
      return false;
    }
    front.take(next);
    step.taken = next;
    mostTaken = Math.max(mostTaken, front.taken());
    if (front.complete()) {
      return true;
    }
    descend(after.get(), next.pending() ? step.state : null);
    return false;
  }

  private void descend(S state, @Nullable S stateBeforePending) {
    Step step = new Step(state, stateBeforePending);
    if (step.candidates.length > 1) {
      Position position = front.position();
      if (!visited.add(new Visited(position, state))) {
        return;
      }
      budget.addMemory(VISITED_BYTES + 4L * position.size());
    }
    steps.push(step);
  }

  private Operation[] promising(S state, Operation[] candidates) {
    for (Operation each : candidates) {
      if (!each.pending()
          && specification.readsOnly(each)
          && specification.apply(state, each).isPresent()) {
        return new Operation[] {each};
      }
    }
    return candidates;
  }

  private boolean isPendingUseless(Step step, Operation next, S after) {
    return step.stateBeforePending != null
        && specification.apply(step.stateBeforePending, next).filter(after::equals).isPresent();
  }
}
