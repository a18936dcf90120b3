package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Limit;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.specification.Registers;
import io.quorate.checker.specification.Registers.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/// What clients of registers have read, and which operations wrote that.
///
/// A pending write counts if and only if somebody has read its value. Otherwise it may not have
/// taken effect. A read is *ambiguous* if its value was written several times, or is the initial
/// one and was written, too.
final class Observations {
  private final List<Observation> all = new ArrayList<>();

  Observations(Registers<?> registers, List<Operation> operations) {
    Map<Place, List<Observation>> writers = new HashMap<>();
    for (Operation operation : operations) {
      Observation each = new Observation(registers, operation);
      all.add(each);
      each.written.ifPresent(value ->
          writers
              .computeIfAbsent(new Place(Optional.of(each.key), value), absent -> new ArrayList<>())
              .add(each));
    }
    for (Observation each : all) {
      each.observed.ifPresent(value ->
          each.writers =
              writers.getOrDefault(new Place(Optional.of(each.key), value), each.writers));
    }
    removeImpossible(writers);
  }

  static Optional<String> objection(Registers<?> registers, Operation operation) {
    return registers
        .objection(operation)
        .or(() ->
            registers.appends(operation)
                ? Optional.of(
                    "this model has no append; write transactions and use causal-convergent:txn")
                : Optional.empty());
  }

  /// Decides about the history.
  ///
  /// A violation that exists without the ambiguous reads exists with them. Otherwise each of them
  /// gets the last write of its value that was called before the read was answered. If that
  /// satisfies the model, it is a proof. If not, a [SourceSearch] tries all writes.
  ///
  /// @param violation receives the steps and whether the time is up
  Verdict decide(
      BiFunction<Steps, BooleanSupplier, Optional<CounterExample>> violation, Limit limit) {
    long start = System.nanoTime();
    BooleanSupplier isTimeUp = () -> System.nanoTime() - start > limit.time().toNanos();
    Optional<CounterExample> found = unwritten().or(() -> violation.apply(steps(false), isTimeUp));
    if (found.isPresent()) {
      return new Verdict.Violated(found.get());
    }
    List<Observation> answered = all.stream().filter(each -> !each.operation.pending()).toList();
    if (isTimeUp.getAsBoolean()) {
      return new Verdict.Undecided(
          "the time limit of %s s".formatted(limit.time().toMillis() / 1e3), 0, answered.size());
    }
    List<Observation> ambiguous = all.stream().filter(Observation::isAmbiguous).toList();
    if (ambiguous.isEmpty()
        || (violation.apply(steps(true), isTimeUp).isEmpty() && !isTimeUp.getAsBoolean())) {
      return new Verdict.Holds();
    }
    SourceSearch search =
        new SourceSearch(ambiguous, () -> violation.apply(steps(false), isTimeUp), isTimeUp);
    return search
        .verdict()
        .orElseGet(() -> {
          Operation first = ambiguous.get(0).operation;
          return new Verdict.Undecided(
              "a value that was written several times, which process %d read with \"%s\""
                  .formatted(first.process(), first),
              (int) answered.stream().filter(each -> !each.isAmbiguous()).count(),
              answered.size());
        });
  }

  private Optional<CounterExample> unwritten() {
    return all.stream()
        .filter(each -> !each.operation.pending() && each.hasUnwritten())
        .findFirst()
        .map(each ->
            new CounterExample(
                List.of(each.operation),
                "\"%s\" saw %s, but no operation wrote that, or only a failed one."
                    .formatted(each.operation, each.observed.orElseThrow())));
  }

  /// A pending compare-and-swap did not take effect if nobody wrote the value that it expected.
  private void removeImpossible(Map<Place, List<Observation>> writers) {
    boolean found;
    do {
      found = false;
      for (Observation each : all) {
        if (each.operation.pending() && each.hasUnwritten() && each.written.isPresent()) {
          Place place = new Place(Optional.of(each.key), each.written.get());
          found |= writers.getOrDefault(place, new ArrayList<>()).remove(each);
        }
      }
    } while (found);
  }

  /// The steps of all operations that count.
  ///
  /// @param guess whether ambiguous reads get a write. Otherwise they are left out
  private Steps steps(boolean guess) {
    count(guess);
    Steps steps = new Steps();
    List<Observation> readers = new ArrayList<>();
    IntList reads = new IntList();
    for (Observation each : all) {
      if (!each.counts) {
        continue;
      }
      if (each.observed.isPresent() && (guess || !each.isOpen())) {
        readers.add(each);
        reads.add(steps.add(each.operation, each.key, true));
      }
      if (each.written.isPresent()) {
        each.write = steps.add(each.operation, each.key, false);
      }
    }
    for (int i = 0; i < readers.size(); i++) {
      int source = readers.get(i).source().map(each -> each.write).orElse(Steps.INITIAL);
      steps.source.set(reads.get(i), source);
    }
    return steps;
  }

  /// Finds out which operations took effect: the answered ones, and those that they have read from.
  private void count(boolean guess) {
    Deque<Observation> fresh = new ArrayDeque<>();
    for (Observation each : all) {
      each.counts = !each.operation.pending();
      if (each.counts) {
        fresh.add(each);
      }
    }
    while (!fresh.isEmpty()) {
      Observation reader = fresh.remove();
      if (guess || !reader.isOpen()) {
        reader
            .source()
            .filter(each -> !each.counts)
            .ifPresent(each -> {
              each.counts = true;
              fresh.add(each);
            });
      }
    }
  }
}
