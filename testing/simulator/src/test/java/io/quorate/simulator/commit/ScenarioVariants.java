package io.quorate.simulator.commit;

import java.util.ArrayList;
import java.util.List;

/// Copies of a [CommitScenario] in which one participant differs.
final class ScenarioVariants {
  private ScenarioVariants() {}

  static CommitScenario withVote(CommitScenario base, int participant, PlannedVote vote) {
    List<PlannedVote> votes = new ArrayList<>(base.votes());
    votes.set(participant - 1, vote);
    return base.withVotes(votes);
  }

  static CommitScenario withResource(CommitScenario base, int participant, ResourceKind kind) {
    List<ResourceKind> resources = new ArrayList<>(base.resources());
    resources.set(participant - 1, kind);
    return new CommitScenario(
        base.protocol(),
        base.votes(),
        resources,
        base.faults(),
        base.randomFaults(),
        base.messageDelay(),
        base.diskDelay(),
        base.seed());
  }
}
