package io.quorate.simulator.world;

import io.quorate.checker.CounterExample;
import java.util.Optional;

/// Thrown when a [Rule] is broken.
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1;

  private final String rule;
  private final transient Optional<CounterExample> example;

  Violation(String rule, String how, Optional<CounterExample> example) {
    super(how);
    this.rule = rule;
    this.example = example;
  }

  public String rule() {
    return rule;
  }

  /// The requests that break the rule, if it is about the history of clients.
  public Optional<CounterExample> example() {
    return example;
  }
}
