package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The result of checking a history against a model. [Holds] and [Violated] are proofs.
@API(status = STABLE)
public sealed interface Verdict {
  /// The model allows the history.
  record Holds() implements Verdict {}

  /// The model does not allow the history.
  record Violated(CounterExample counterExample) implements Verdict {}

  /// The search ended at a limit.
  ///
  /// @param limit which one, for people
  /// @param ordered the number of operations, in the order of their answers, that could be put in
  ///   order
  /// @param operations the number of all operations
  record Undecided(String limit, int ordered, int operations) implements Verdict {}
}
