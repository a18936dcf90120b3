package io.quorate.simulator.workload;

import io.quorate.checker.Operation;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.Specification;
import io.quorate.simulator.world.Rule;
import java.util.List;

/// Checks the answers of all clients when the simulation has ended: each request must appear to
/// take effect at one moment between its call and its answer.
final class Linearizability {
  private static final Rule RULE = Rule.of(Linearizability.class);

  private Linearizability() {}

  static void require(Specification<?> specification, List<Operation> operations) {
    HistoryCheck.require(RULE, new Linearizable(specification), operations);
  }
}
