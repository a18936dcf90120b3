package io.quorate.checker.order;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.FifoQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds a few operations that show why a queue is not linearizable, if each value is enqueued
/// once.
///
/// There are three kinds of violations (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
/// linearizability proofs", theorem 1): a value is dequeued that cannot be in the queue; a value
/// overtakes another one; a `dequeue` finds the queue empty although it always contains some value.
final class QueueViolation {
  private final FifoQueue queue;
  private final List<Operation> operations;
  private final List<Operation> steps;
  private final Map<Object, Operation> enqueues = new LinkedHashMap<>();
  private final Map<Object, Operation> dequeues = new HashMap<>();

  /// Some steps that no queue without pending operations allows.
  ///
  /// @param why the proof in a sentence
  private record Proof(List<Operation> steps, String why) {}

  private QueueViolation(FifoQueue queue, List<Operation> operations) {
    this.queue = queue;
    this.operations = operations;
    this.steps = queue.withoutDrains(operations);
  }

  /// A counter-example, if one of these violations proves it. If there are pending `dequeue`
  /// operations that may explain the violation, it contains them, too, and may be none.
  static Optional<CounterExample> find(FifoQueue queue, List<Operation> operations) {
    QueueViolation violation = new QueueViolation(queue, operations);
    return violation.find().flatMap(violation::counterExample);
  }

  private Optional<CounterExample> counterExample(Proof proof) {
    Set<Integer> calls = new HashSet<>();
    Set<Object> values = new HashSet<>();
    for (Operation each : proof.steps) {
      calls.add(each.call());
      values.add(value(each));
    }
    Set<Operation> gone = new HashSet<>();
    for (Operation each : operations) {
      boolean isNeeded = calls.contains(each.call()) || values.contains(value(each));
      if (!isNeeded) {
        gone.add(each);
      }
    }
    return queue.without(operations, gone).map(few -> new CounterExample(few, proof.why));
  }

  /// [Nil#NIL] if the operation has none.
  private static Object value(Operation operation) {
    return operation.name().equals("enqueue") ? operation.argument() : operation.result();
  }

  private Optional<Proof> find() {
    for (Operation each : steps) {
      if (each.name().equals("enqueue") && enqueues.put(each.argument(), each) != null) {
        return Optional.empty();
      }
    }
    return findImpossible().or(this::findOvertaken).or(this::findOccupied);
  }

  /// Also collects which operation dequeued each value.
  private Optional<Proof> findImpossible() {
    for (Operation each : steps) {
      if (each.name().equals("enqueue") || each.pending() || each.result() == Nil.NIL) {
        continue;
      }
      Operation enqueue = enqueues.get(each.result());
      Operation other = dequeues.put(each.result(), each);
      if (enqueue == null) {
        return proof(
            List.of(each),
            "\"%s\" returned a value that no operation enqueued, or only a failed one."
                .formatted(each));
      }
      if (other != null) {
        return proof(
            List.of(enqueue, other, each),
            "Two operations dequeued %s, but it was enqueued once.".formatted(each.result()));
      }
      if (each.precedes(enqueue)) {
        return proof(
            List.of(each, enqueue),
            "\"%s\" had ended before \"%s\" was called.".formatted(each, enqueue));
      }
    }
    return Optional.empty();
  }

  /// Looks for two values of which the first one was certainly enqueued earlier, and the second one
  /// certainly dequeued earlier.
  private Optional<Proof> findOvertaken() {
    NavigableMap<Integer, Operation> firstOut = new TreeMap<>();
    List<Operation> latestFirst = new ArrayList<>(enqueues.values());
    latestFirst.sort(Comparator.comparingInt(Operation::call).reversed());
    Optional<Operation> first = Optional.empty();
    for (Operation each : latestFirst) {
      Operation dequeue = dequeues.get(each.argument());
      if (dequeue != null && (first.isEmpty() || dequeue.answer() < first.get().answer())) {
        first = Optional.of(dequeue);
      }
      first.ifPresent(earliest -> firstOut.put(each.call(), earliest));
    }
    for (Operation ahead : enqueues.values()) {
      var later = firstOut.higherEntry(ahead.answer());
      if (later != null && later.getValue().answer() < calledOut(ahead)) {
        return overtaken(ahead, later.getValue());
      }
    }
    return Optional.empty();
  }

  /// The place at which the `dequeue` of a value was called, [Operation#NEVER] if there was none.
  private int calledOut(Operation enqueue) {
    Operation dequeue = dequeues.get(enqueue.argument());
    return dequeue == null ? Operation.NEVER : dequeue.call();
  }

  private Optional<Proof> overtaken(Operation ahead, Operation earlier) {
    Operation behind = enqueues.getOrDefault(earlier.result(), ahead);
    Operation later = dequeues.get(ahead.argument());
    return later == null
        ? proof(
            List.of(ahead, behind, earlier),
            "\"%s\" had ended before \"%s\" was called, but %s was dequeued and %s was not."
                .formatted(ahead, behind, earlier.result(), ahead.argument()))
        : proof(
            List.of(ahead, behind, earlier, later),
            ("\"%s\" had ended before \"%s\" was called,"
                    + " but \"%s\" had ended before \"%s\" was called.")
                .formatted(ahead, behind, earlier, later));
  }

  /// Looks for a `dequeue` that found the queue empty while values were certainly there, each of
  /// them until the next one was there, too.
  private Optional<Proof> findOccupied() {
    NavigableMap<Integer, Operation> lasting = lasting();
    for (Operation each : steps) {
      if (each.name().equals("enqueue") || each.pending() || each.result() != Nil.NIL) {
        continue;
      }
      List<Operation> cover = new ArrayList<>();
      int until = each.call();
      while (until < each.answer()) {
        var longest = lasting.floorEntry(until);
        if (longest == null || calledOut(longest.getValue()) <= until) {
          break;
        }
        cover.add(longest.getValue());
        until = calledOut(longest.getValue());
      }
      if (until >= each.answer()) {
        return occupied(each, cover);
      }
    }
    return Optional.empty();
  }

  /// For the answer of each `enqueue`, of all values that were in the queue by then the one that
  /// stays longest.
  private NavigableMap<Integer, Operation> lasting() {
    List<Operation> byAnswer = new ArrayList<>(enqueues.values());
    byAnswer.removeIf(Operation::pending);
    byAnswer.sort(Comparator.comparingInt(Operation::answer));
    NavigableMap<Integer, Operation> lasting = new TreeMap<>();
    Optional<Operation> longest = Optional.empty();
    for (Operation each : byAnswer) {
      if (longest.isEmpty() || calledOut(each) > calledOut(longest.get())) {
        longest = Optional.of(each);
        lasting.put(each.answer(), each);
      }
    }
    return lasting;
  }

  private Optional<Proof> occupied(Operation empty, List<Operation> cover) {
    List<Operation> operations = new ArrayList<>(cover);
    cover.forEach(
        each -> Optional.ofNullable(dequeues.get(each.argument())).ifPresent(operations::add));
    operations.add(empty);
    return proof(
        operations,
        "The queue was never empty during \"%s\": it always contained %s."
            .formatted(
                empty,
                cover.stream()
                    .map(each -> String.valueOf(each.argument()))
                    .collect(Collectors.joining(" or "))));
  }

  private static Optional<Proof> proof(List<Operation> steps, String why) {
    return Optional.of(new Proof(steps, why));
  }
}
