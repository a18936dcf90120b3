package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tries all writes that ambiguous reads may have returned. If no choice satisfies the model, the
/// history violates it.
///
/// Reads are decided one after the other. What the first ones violate, no choice for the others can
/// repair. The time still doubles with each read in the worst case.
final class SourceSearch {
  /// Each step looks at the whole history.
  private static final int READS_MAX = 2_000;

  private static final int REASONS_MAX = 4;

  private final List<Observation> reads;
  private final Supplier<Optional<CounterExample>> violation;
  private final BooleanSupplier isTimeUp;

  /// The operations of all violations that were found, and those that explain the choices.
  private final Set<Operation> concerned = new HashSet<>();

  private final List<String> reasons = new ArrayList<>();
  private int violations;

  /// @param reads the ambiguous ones, in the order of their calls
  /// @param violation looks for one without the reads for which nothing is chosen
  SourceSearch(
      List<Observation> reads,
      Supplier<Optional<CounterExample>> violation,
      BooleanSupplier isTimeUp) {
    this.reads = reads;
    this.violation = violation;
    this.isTimeUp = isTimeUp;
  }

  /// Nothing if the time is up.
  Optional<Verdict> verdict() {
    if (reads.size() > READS_MAX) {
      return Optional.empty();
    }
    if (fits(0)) {
      return Optional.of(new Verdict.Holds());
    }
    return isTimeUp.getAsBoolean()
        ? Optional.empty()
        : Optional.of(new Verdict.Violated(counterExample()));
  }

  /// Whether there are writes for the reads from this one on that satisfy the model.
  private boolean fits(int next) {
    Optional<CounterExample> found = violation.get();
    if (isTimeUp.getAsBoolean()) {
      return false;
    }
    if (found.isPresent()) {
      add(found.get(), reads.subList(0, next));
      return false;
    }
    if (next == reads.size()) {
      return true;
    }
    Observation read = reads.get(next);
    for (Optional<Observation> source : read.choices()) {
      read.choose(source);
      if (fits(next + 1)) {
        return true;
      }
    }
    read.reopen();
    concerned.add(read.operation);
    read.writers.forEach(each -> concerned.add(each.operation));
    return false;
  }

  private void add(CounterExample example, List<Observation> chosen) {
    concerned.addAll(example.operations());
    violations++;
    if (reasons.size() < REASONS_MAX) {
      reasons.add(
          "If %s: %s"
              .formatted(
                  chosen.stream().map(SourceSearch::choice).collect(Collectors.joining(", and ")),
                  String.join(" ", example.why().lines().toList())));
    }
  }

  private static String choice(Observation read) {
    return "process %d's \"%s\" returned %s"
        .formatted(
            read.operation.process(),
            read.operation,
            read.source()
                .map(each ->
                    "the value of process %d's \"%s\""
                        .formatted(each.operation.process(), each.operation))
                .orElse("the initial value"));
  }

  private CounterExample counterExample() {
    List<String> why = new ArrayList<>(reasons);
    if (violations > reasons.size()) {
      why.add("The other %,d choices fail, too.".formatted(violations - reasons.size()));
    }
    return new CounterExample(
        concerned.stream().sorted(Comparator.comparingInt(Operation::call)).toList(),
        String.join("\n", why));
  }
}
