package io.quorate.checker.session;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Access;
import io.quorate.checker.specification.Registers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// What one operation has read and written, and which operations may have written what it read.
final class Observation {
  final Operation operation;

  /// The register that the operation concerns.
  final Object key;

  final Optional<Object> observed;

  /// Empty for a compare-and-swap of a value with itself, which only reads.
  final Optional<Object> written;

  /// Whether the operation has read the value that the register had at first.
  final boolean observedInitial;

  /// The operations that write the observed value, in the order of their calls.
  List<Observation> writers = new ArrayList<>();

  /// Whether a search has chosen one of the writers, or the initial value, for an ambiguous read.
  private boolean isChosen;

  private Optional<Observation> chosen = Optional.empty();

  /// Whether the operation took effect, as far as the history shows.
  boolean counts;

  /// The step that writes.
  int write = Steps.NONE;

  Observation(Registers<?> registers, Operation operation) {
    Access access = registers.access(operation);
    this.operation = operation;
    key = registers.part(operation).orElse("");
    observed = access.observes();
    written = access.writes().equals(observed) ? Optional.empty() : access.writes();
    observedInitial = observed.isPresent() && observed.get().equals(registers.initialValue());
  }

  boolean hasUnwritten() {
    return observed.isPresent() && !observedInitial && writers.isEmpty();
  }

  /// Whether the observed value was written several times, or is the initial one and was written.
  boolean isAmbiguous() {
    return writers.size() > (observedInitial ? 0 : 1);
  }

  /// Whether it is not clear which write the operation has read.
  boolean isOpen() {
    return isAmbiguous() && !isChosen;
  }

  /// All that an ambiguous read may have returned; empty for the initial value. The last writes
  /// come first.
  List<Optional<Observation>> choices() {
    List<Optional<Observation>> choices = new ArrayList<>();
    writers.forEach(each -> choices.add(Optional.of(each)));
    Collections.reverse(choices);
    if (observedInitial) {
      choices.add(Optional.empty());
    }
    return choices;
  }

  void choose(Optional<Observation> source) {
    isChosen = true;
    chosen = source;
  }

  void reopen() {
    isChosen = false;
  }

  /// The write that a search has chosen. Otherwise the last operation that writes the observed
  /// value and was called before the answer of this one. Empty if that is the initial value.
  Optional<Observation> source() {
    if (isChosen) {
      return chosen;
    }
    for (int i = writers.size() - 1; i >= 0; i--) {
      if (writers.get(i).operation.call() < operation.answer()) {
        return Optional.of(writers.get(i));
      }
    }
    return observedInitial || writers.isEmpty() ? Optional.empty() : Optional.of(writers.get(0));
  }
}
