package io.quorate.simulator.commit;

import java.util.ArrayList;
import java.util.List;

/// Builds scenarios for tests.
final class CommitScenarios {
  private CommitScenarios() {}

  /// A copy with additional faults.
  static CommitScenario with(CommitScenario scenario, CommitFault... more) {
    List<CommitFault> faults = new ArrayList<>(scenario.faults());
    faults.addAll(List.of(more));
    return scenario.withFaults(faults);
  }
}
