package io.quorate.simulator.world;

import io.quorate.checker.CounterExample;
import java.util.Optional;

/// A rule that must hold whatever faults occur. A failed run is reported with its name.
///
/// @param name the class that checks it, or a name of the same kind
public record Rule(String name) {
  /// The rule that an invariant class checks.
  public static Rule of(Class<?> invariant) {
    return new Rule(invariant.getSimpleName());
  }

  /// @throws Violation if it does not hold
  @SuppressWarnings(
      "AnnotateFormatMethod") // as in the product, the annotation would be a dependency
  public void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw broken(format.formatted(values));
    }
  }

  /// Creates the error to throw when it is broken.
  public Violation broken(String how) {
    return new Violation(name, how, Optional.empty());
  }

  /// Creates the error to throw when a history of clients breaks it.
  public Violation broken(String how, CounterExample example) {
    return new Violation(name, how, Optional.of(example));
  }
}
