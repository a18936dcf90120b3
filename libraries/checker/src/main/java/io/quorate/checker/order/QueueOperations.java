package io.quorate.checker.order;

import static io.quorate.checker.order.Waiting.NONE;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.FifoQueue;
import io.quorate.checker.specification.NilResult;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.stream.IntStream;

/// The operations on a queue that [QueueSearch] has not put in its list yet, with small numbers for
/// operations and values.
///
/// A pending `enqueue` took effect if its value was dequeued; otherwise it is left out. Pending
/// `dequeue` operations are interchangeable. They are used in the order of their calls.
final class QueueOperations {
  /// Instead of the number of a value: the `dequeue` found the queue empty, or may have returned
  /// anything.
  static final int EMPTY = -1;

  static final int ANYTHING = -2;

  final Waiting enqueues;

  /// The pending ones never wait.
  final Waiting dequeues;

  /// For each `enqueue` its value, and for each `dequeue` the value that it returned.
  final int[] enqueued;

  final int[] dequeued;

  /// For each value how many operations that enqueue or dequeue it are not in the list.
  final int[] enqueuesLeft;

  final int[] dequeuesLeft;

  /// The number of answered `dequeue` operations that are not in the list, and of those among them
  /// that may have found the queue empty.
  int missing;

  int missingEmpty;

  /// The number of answered operations in the list.
  int ordered;

  private final Map<Object, Integer> numbers = new HashMap<>();

  /// For each value its `enqueue` if it has only one, or [Waiting#NONE].
  private final int[] onlyEnqueue;

  /// The pending `dequeue` operations, and the number of those in the list.
  private final int[] pending;

  private int pendingUsed;

  /// For each `enqueue` the pending `dequeue` that took the value if any did, or [Waiting#NONE].
  /// Empty if that is not known.
  private final int[] takenBy;

  /// @param operations in the order of their calls
  QueueOperations(FifoQueue specification, List<Operation> operations) {
    List<Operation> taking = operations.stream().filter(each -> !isEnqueue(each)).toList();
    boolean mayTakeAnything =
        specification.nil() == NilResult.ANY
            && taking.stream().anyMatch(each -> !each.pending() && each.result() == Nil.NIL);
    Set<Object> returned = new HashSet<>();
    taking.forEach(each -> returned.add(each.result()));
    List<Operation> putting =
        operations.stream()
            .filter(QueueOperations::isEnqueue)
            .filter(
                each -> !each.pending() || mayTakeAnything || returned.contains(each.argument()))
            .toList();
    enqueues = new Waiting(putting);
    dequeues = new Waiting(taking);
    enqueued = putting.stream().mapToInt(each -> number(each.argument())).toArray();
    dequeued = taking.stream().mapToInt(each -> returned(specification, each)).toArray();
    pending =
        IntStream.range(0, taking.size()).filter(each -> taking.get(each).pending()).toArray();
    enqueuesLeft = new int[numbers.size()];
    dequeuesLeft = new int[numbers.size()];
    onlyEnqueue = new int[numbers.size()];
    for (int i = 0; i < enqueued.length; i++) {
      enqueues.add(i);
      onlyEnqueue[enqueued[i]] = enqueuesLeft[enqueued[i]]++ == 0 ? i : NONE;
    }
    boolean isUnambiguous =
        !mayTakeAnything && IntStream.of(enqueuesLeft).allMatch(each -> each <= 1);
    takenBy = isUnambiguous ? assignPending() : new int[0];
    for (int i = 0; i < dequeued.length; i++) {
      countDequeue(i, 1);
      if (!isNextStep(i) && !taking.get(i).pending()) {
        dequeues.add(i);
      }
    }
  }

  private static boolean isEnqueue(Operation operation) {
    return operation.name().equals("enqueue");
  }

  private int number(Object value) {
    Integer known = numbers.putIfAbsent(value, numbers.size());
    return known == null ? numbers.size() - 1 : known;
  }

  private int returned(FifoQueue specification, Operation dequeue) {
    if (dequeue.pending()) {
      return ANYTHING;
    }
    if (dequeue.result() == Nil.NIL) {
      return specification.nil() == NilResult.ANY ? ANYTHING : EMPTY;
    }
    return number(dequeue.result());
  }

  /// If each value is enqueued once, it is known which values no answered `dequeue` has returned.
  /// The one whose `enqueue` was answered first gets the pending `dequeue` that was called first,
  /// and so on. Any other assignment only lets older values stay longer.
  private int[] assignPending() {
    int[] assigned = new int[enqueued.length];
    Arrays.fill(assigned, NONE);
    BitSet returned = new BitSet();
    IntStream.of(dequeued).filter(each -> each >= 0).forEach(returned::set);
    PrimitiveIterator.OfInt left =
        IntStream.of(enqueues.byAnswer())
            .filter(each -> !enqueues.get(each).pending() && !returned.get(enqueued[each]))
            .iterator();
    for (int i = 0; i < pending.length && left.hasNext(); i++) {
      int enqueue = left.nextInt();
      assigned[enqueue] = pending[i];
      dequeued[pending[i]] = enqueued[enqueue];
    }
    return assigned;
  }

  /// Whether some values are dequeued more often than they are enqueued.
  boolean lackValues() {
    return IntStream.range(0, enqueuesLeft.length)
        .anyMatch(each -> dequeuesLeft[each] > enqueuesLeft[each]);
  }

  /// Whether the `dequeue` begins when the one before it has ended, because both are steps of an
  /// answered `drain`.
  boolean isNextStep(int dequeue) {
    return dequeue > 0
        && dequeue < dequeued.length
        && dequeues.get(dequeue).call() == dequeues.get(dequeue - 1).call()
        && !dequeues.get(dequeue).pending();
  }

  /// Whether it is known which value each pending `dequeue` took, if it took one.
  boolean isUnambiguous() {
    return takenBy.length > 0;
  }

  /// The pending `dequeue` that took the value of an `enqueue` if any did, or [Waiting#NONE].
  int takenBy(int enqueue) {
    return takenBy[enqueue];
  }

  boolean hasPendingDequeue() {
    return pendingUsed < pending.length;
  }

  /// The pending `dequeue` that is used next.
  int nextPending() {
    return pending[pendingUsed];
  }

  /// Of the operations that enqueue a value and were called before a place, the one that was
  /// answered first, or [Waiting#NONE].
  int firstEnqueue(int value, int place) {
    int only = onlyEnqueue[value];
    if (only != NONE) {
      return enqueues.contains(only) && enqueues.get(only).call() < place ? only : NONE;
    }
    int first = NONE;
    for (int i = enqueues.first();
        i != NONE && enqueues.get(i).call() < place;
        i = enqueues.after(i)) {
      if (enqueued[i] == value
          && (first == NONE || enqueues.get(i).answer() < enqueues.get(first).answer())) {
        first = i;
      }
    }
    return first;
  }

  /// Puts operations in the list, or removes them from it.
  ///
  /// @param enqueue may be [Waiting#NONE]
  /// @param by 1 or -1
  void move(int enqueue, int dequeue, int by) {
    if (enqueue != NONE) {
      move(enqueues, enqueue, by);
      enqueuesLeft[enqueued[enqueue]] -= by;
      ordered += enqueues.get(enqueue).pending() ? 0 : by;
    }
    countDequeue(dequeue, -by);
    if (dequeues.get(dequeue).pending()) {
      pendingUsed += by;
      return;
    }
    ordered += by;
    move(dequeues, dequeue, by);
    if (isNextStep(dequeue + 1)) {
      move(dequeues, dequeue + 1, -by);
    }
  }

  private static void move(Waiting waiting, int operation, int by) {
    if (by > 0) {
      waiting.remove(operation);
    } else {
      waiting.add(operation);
    }
  }

  private void countDequeue(int dequeue, int by) {
    if (dequeued[dequeue] >= 0) {
      dequeuesLeft[dequeued[dequeue]] += by;
    }
    if (!dequeues.get(dequeue).pending()) {
      missing += by;
      missingEmpty += dequeued[dequeue] < 0 ? by : 0;
    }
  }

  /// Equal positions have the same continuations.
  Position position() {
    IntStream.Builder waiting = IntStream.builder();
    waiting.add(pendingUsed);
    enqueues.addPosition(waiting);
    dequeues.addPosition(waiting);
    return new Position(waiting.build().toArray());
  }
}
