package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.GrowSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/// Decides whether the operations on a set that only grows are linearizable, in time proportional
/// to the size of the answers.
///
/// The set only grows, so the answer of each read must contain all smaller answers. Sorted by size,
/// the answers divide each order into steps: the first additions of the elements of the smallest
/// answer; the reads with that answer; the first additions of the further elements of the next
/// answer; and so on. The elements that no read has seen come last. Within a step the order does
/// not matter, and adding an element again changes nothing. So a linearization exists if each
/// operation can get a step, such that
///
/// - a read has the step of its answer,
/// - an addition has the step of its element or a higher one, and for each element that was seen,
///   at least one addition has its step,
/// - no operation has a lower step than an operation that was answered before it was called.
///
/// One pass over the history finds the lowest steps. An example: `add 1` and `add 2` overlap, and
/// later reads return {2} and {1, 2}. The steps are 2 for `add 2`, 3 for the first read, 4 for `add
/// 1` and 5 for the second read. If `add 1` was answered before `add 2` was called, `add 2` cannot
/// have a step below 4, and there is no linearization.
final class GrowSetSearch {
  private final GrowSet specification;
  private final List<Operation> operations;

  /// Additions have even steps. The reads that return their elements have the odd step after them.
  private final Map<Object, Integer> stepOfElement = new HashMap<>();

  private final Map<Operation, Integer> stepOfRead = new HashMap<>();
  private int top;

  /// All operations with their steps, in the order of their calls.
  private final List<Placed> placed = new ArrayList<>();

  private record Placed(Operation operation, int step) {}

  private record Answer(Operation read, int size) {}

  /// @param operations in the order of their calls
  GrowSetSearch(GrowSet specification, List<Operation> operations) {
    this.specification = specification;
    this.operations = operations;
  }

  SearchResult run() {
    return answersAreNested() && assignSteps()
        ? new SearchResult.OrderFound(this::order)
        : new SearchResult.NoOrder(0);
  }

  private List<Operation> order() {
    return placed.stream()
        .sorted(Comparator.comparingInt(Placed::step))
        .map(Placed::operation)
        .toList();
  }

  private boolean answersAreNested() {
    List<Answer> answers = new ArrayList<>();
    for (Operation each : operations) {
      seen(each).ifPresent(elements -> answers.add(new Answer(each, elements.size())));
    }
    answers.sort(Comparator.comparingInt(Answer::size));
    for (Answer each : answers) {
      Set<?> elements = seen(each.read()).orElseThrow();
      if (!elements.containsAll(stepOfElement.keySet())) {
        return false;
      }
      if (elements.size() > stepOfElement.size()) {
        top += 2;
        elements.forEach(element -> stepOfElement.putIfAbsent(element, top));
      }
      stepOfRead.put(each.read(), top + 1);
    }
    return true;
  }

  private Optional<Set<?>> seen(Operation operation) {
    return specification.readsOnly(operation) ? specification.seen(operation) : Optional.empty();
  }

  private boolean assignSteps() {
    Map<Object, Integer> firstAdded = new HashMap<>();
    Queue<Placed> open =
        new PriorityQueue<>(Comparator.comparingInt(each -> each.operation.answer()));
    int least = 0;
    for (Operation each : operations) {
      while (!open.isEmpty() && open.element().operation.precedes(each)) {
        least = Math.max(least, open.remove().step);
      }
      if (!specification.readsOnly(each)) {
        int step = Math.max(least, stepOfElement.getOrDefault(each.argument(), top + 2));
        firstAdded.merge(each.argument(), step, Math::min);
        place(each, step, open);
      } else if (stepOfRead.containsKey(each)) {
        int step = stepOfRead.getOrDefault(each, 0);
        if (step < least) {
          return false;
        }
        place(each, step, open);
      } else if (!each.pending()) {
        place(each, least, open);
      }
    }
    return stepOfElement.entrySet().stream()
        .allMatch(each -> each.getValue().equals(firstAdded.get(each.getKey())));
  }

  private void place(Operation operation, int step, Queue<Placed> open) {
    Placed each = new Placed(operation, step);
    open.add(each);
    placed.add(each);
  }
}
