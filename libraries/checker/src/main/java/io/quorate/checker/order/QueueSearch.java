package io.quorate.checker.order;

import static io.quorate.checker.order.QueueOperations.ANYTHING;
import static io.quorate.checker.order.QueueOperations.EMPTY;
import static io.quorate.checker.order.Waiting.NONE;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.FifoQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/// Decides whether the operations on a FIFO queue are linearizable.
///
/// Values leave a queue in the order in which they entered it. So one list describes a
/// linearization: the values in this order, each with its `enqueue` and its `dequeue`, and between
/// them the operations that found the queue empty. The search appends one entry after the other. An
/// `enqueue` and a `dequeue` of a value can be the next entry if
///
/// - no other `enqueue` that is not in the list was answered before this `enqueue` was called, and
///   the same holds for the `dequeue`,
/// - no `dequeue` that is not in the list was answered before this `enqueue` was called.
///
/// A `dequeue` that found the queue empty can be the next entry if no `enqueue` that is not in the
/// list was answered before it was called, or before a `dequeue` in the list was called.
///
/// If each value is enqueued once, the search never goes back: it first appends a `dequeue` that
/// found the queue empty, and otherwise the value whose `dequeue` was called first. An order with
/// this entry at another place stays legal when the entry moves here. If values are enqueued
/// several times, the search tries which `enqueue` belongs to which `dequeue`.
final class QueueSearch {
  private static final long VISITED_BYTES = 100;

  private final QueueOperations left;
  private final Budget budget;
  private final Deque<Entry> list = new ArrayDeque<>();
  private final Set<Position> visited = new HashSet<>();
  private int furthestBarrier;
  private int mostOrdered;

  /// What can be the next entry of the list.
  ///
  /// @param enqueue of the value, [Waiting#NONE] if the queue was empty
  private record Choice(int enqueue, int dequeue) {}

  private static final class Entry {
    final List<Choice> choices;

    /// The latest call of a `dequeue` in the list before this entry.
    final int latestCall;

    int tried;

    Entry(List<Choice> choices, int latestCall) {
      this.choices = choices;
      this.latestCall = latestCall;
    }

    Choice chosen() {
      return choices.get(tried - 1);
    }
  }

  /// @param operations in the order of their calls
  QueueSearch(FifoQueue specification, List<Operation> operations, Budget budget) {
    this.left = new QueueOperations(specification, specification.withoutDrains(operations));
    this.budget = budget;
  }

  SearchResult run() {
    if (left.lackValues()) {
      return new SearchResult.NoOrder(0);
    }
    list.push(new Entry(choices(-1), -1));
    while (left.missing > 0) {
      if (budget.isExhausted()) {
        return new SearchResult.LimitReached(budget.reason(), mostOrdered);
      }
      if (list.isEmpty()) {
        return new SearchResult.NoOrder(furthestBarrier);
      }
      advance(list.element());
    }
    return new SearchResult.OrderFound(this::order);
  }

  private void advance(Entry entry) {
    if (entry.tried > 0) {
      left.move(entry.chosen().enqueue, entry.chosen().dequeue, -1);
    }
    if (entry.tried == entry.choices.size()) {
      list.pop();
      return;
    }
    entry.tried++;
    Choice chosen = entry.chosen();
    left.move(chosen.enqueue, chosen.dequeue, 1);
    mostOrdered = Math.max(mostOrdered, left.ordered);
    int latestCall = Math.max(entry.latestCall, call(chosen));
    List<Choice> choices = choices(latestCall);
    if (choices.size() <= 1 || visitFirst()) {
      list.push(new Entry(choices, latestCall));
    }
  }

  private boolean visitFirst() {
    Position position = left.position();
    budget.addMemory(VISITED_BYTES + 4L * position.size());
    return visited.add(position);
  }

  private int call(Choice choice) {
    return left.dequeues.get(choice.dequeue).call();
  }

  // ---- the next entry

  /// What can come next. One choice if no other one can be better.
  private List<Choice> choices(int latestCall) {
    int enqueueBarrier = left.enqueues.barrier();
    int dequeueBarrier = left.dequeues.barrier();
    int barrier = Math.min(enqueueBarrier, dequeueBarrier);
    furthestBarrier = Math.max(furthestBarrier, dequeueBarrier);
    List<Choice> choices = new ArrayList<>();
    for (int i = left.dequeues.first();
        i != NONE && left.dequeues.get(i).call() < dequeueBarrier;
        i = left.dequeues.after(i)) {
      int value = left.dequeued[i];
      if (value >= 0) {
        addUnlessWorse(left.firstEnqueue(value, barrier), i, choices);
        continue;
      }
      boolean mayBeEmpty = Math.max(latestCall, left.dequeues.get(i).call()) < enqueueBarrier;
      if (mayBeEmpty && value == EMPTY) {
        return List.of(new Choice(NONE, i));
      }
      if (mayBeEmpty) {
        choices.add(new Choice(NONE, i));
      }
      if (value == ANYTHING) {
        addAnyValue(i, barrier, choices);
      }
    }
    if (left.hasPendingDequeue()) {
      addPending(barrier, dequeueBarrier, choices);
    }
    for (Choice each : choices) {
      if (isCertain(each, choices)) {
        return List.of(each);
      }
    }
    return Collections.unmodifiableList(choices);
  }

  /// Whether the two operations of a choice belong together in any case, and no other choice can be
  /// better.
  private boolean isCertain(Choice choice, List<Choice> choices) {
    int value = left.dequeued[choice.dequeue];
    return value >= 0
        && left.enqueuesLeft[value] == 1
        && left.dequeuesLeft[value] == 1
        && (left.missingEmpty == 0
            || choices.stream().allMatch(each -> call(choice) <= call(each)));
  }

  /// Of two operations that return the same value, the one that was called and answered first comes
  /// first. If no other operation finds the queue empty, the calls do not matter.
  private void addUnlessWorse(int enqueue, int dequeue, List<Choice> choices) {
    if (enqueue == NONE) {
      return;
    }
    Choice choice = new Choice(enqueue, dequeue);
    int value = left.dequeued[dequeue];
    for (int i = 0; i < choices.size() && left.dequeuesLeft[value] > 1; i++) {
      int other = choices.get(i).dequeue;
      if (left.dequeued[other] == value) {
        boolean isLater = left.dequeues.get(other).answer() <= left.dequeues.get(dequeue).answer();
        if (isLater && !left.isNextStep(dequeue + 1)) {
          return;
        }
        if (!isLater && left.missingEmpty == 0 && !left.isNextStep(other + 1)) {
          choices.set(i, choice);
          return;
        }
      }
    }
    choices.add(choice);
  }

  /// Lets a `dequeue` return each value that no other operation needs. Of the values that no
  /// operation returns, the one whose `enqueue` was answered first is enough.
  private void addAnyValue(int dequeue, int barrier, List<Choice> choices) {
    int unneeded = NONE;
    for (int i = left.enqueues.first();
        i != NONE && left.enqueues.get(i).call() < barrier;
        i = left.enqueues.after(i)) {
      int value = left.enqueued[i];
      if (left.dequeues.get(dequeue).pending() && left.enqueues.get(i).pending()) {
        continue;
      }
      if (left.dequeuesLeft[value] == 0) {
        boolean isFirst =
            unneeded == NONE
                || left.enqueues.get(i).answer() < left.enqueues.get(unneeded).answer();
        unneeded = isFirst ? i : unneeded;
      } else if (left.enqueuesLeft[value] > left.dequeuesLeft[value]
          && left.firstEnqueue(value, barrier) == i) {
        choices.add(new Choice(i, dequeue));
      }
    }
    if (unneeded != NONE) {
      choices.add(new Choice(unneeded, dequeue));
    }
  }

  private void addPending(int barrier, int dequeueBarrier, List<Choice> choices) {
    if (!left.isUnambiguous()) {
      int dequeue = left.nextPending();
      if (left.dequeues.get(dequeue).call() < dequeueBarrier) {
        addAnyValue(dequeue, barrier, choices);
      }
      return;
    }
    for (int i = left.enqueues.first();
        i != NONE && left.enqueues.get(i).call() < barrier;
        i = left.enqueues.after(i)) {
      int dequeue = left.takenBy(i);
      if (dequeue != NONE && left.dequeues.get(dequeue).call() < dequeueBarrier) {
        choices.add(new Choice(i, dequeue));
      }
    }
  }

  // ---- the linearization

  /// The order that the list describes. Each operation takes effect as early as possible.
  private List<Operation> order() {
    Linearization order = new Linearization();
    int latestEnqueue = -1;
    int latestDequeue = -1;
    for (Iterator<Entry> entries = list.descendingIterator(); entries.hasNext(); ) {
      Entry entry = entries.next();
      if (entry.tried == 0) {
        break;
      }
      Choice choice = entry.chosen();
      if (choice.enqueue != NONE) {
        Operation enqueue = left.enqueues.get(choice.enqueue);
        latestEnqueue = Math.max(latestEnqueue, enqueue.call());
        order.add(enqueue, latestEnqueue);
      }
      latestDequeue = Math.max(Math.max(latestDequeue, latestEnqueue), call(choice));
      order.add(left.dequeues.get(choice.dequeue), latestDequeue);
      latestEnqueue = choice.enqueue == NONE ? latestDequeue : latestEnqueue;
    }
    for (int i = left.enqueues.first(); i != NONE; i = left.enqueues.after(i)) {
      Operation enqueue = left.enqueues.get(i);
      if (!enqueue.pending()) {
        latestEnqueue = Math.max(latestEnqueue, enqueue.call());
        order.add(enqueue, latestEnqueue);
      }
    }
    return order.operations();
  }
}
