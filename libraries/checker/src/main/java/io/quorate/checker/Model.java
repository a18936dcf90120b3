package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// A consistency model: it says which histories it allows.
///
/// [io.quorate.checker.order.Linearizable] and [io.quorate.checker.order.Sequential] require one
/// order of all operations that a sequential specification allows. Models with other requirements
/// (an order for each process, a graph without certain cycles) can implement this interface.
@API(status = STABLE)
public interface Model {
  /// Checks a history. [#objection] must accept all of its operations.
  Verdict check(History history, Limit limit);

  /// An order of the operations that proves that the model allows the history. Pending operations
  /// that have no effect are left out. Empty if the history is violated or undecided, or if this
  /// model has no such proof.
  default Optional<List<Operation>> order(History history, Limit limit) {
    return Optional.empty();
  }

  /// The reason why an operation is not valid for this model, if it is not: an unknown name, or a
  /// value of the wrong form. The operation may not have an answer yet.
  Optional<String> objection(Operation operation);
}
