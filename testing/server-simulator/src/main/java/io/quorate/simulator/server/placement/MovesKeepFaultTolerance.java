package io.quorate.simulator.server.placement;

import io.quorate.protocol.Configuration;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import java.util.Optional;

/// A new voter of a group was a learner before, and a group does not fall below the smallest number
/// of voters that operators ask for. Only the removal of a member may cost such a voter.
public final class MovesKeepFaultTolerance implements Observer.OnRun {
  private static final Rule RULE = Rule.of(MovesKeepFaultTolerance.class);

  private final CommittedPlacement committed;
  private final int votersMin;
  private Optional<Configuration> last = Optional.empty();

  public MovesKeepFaultTolerance(CommittedPlacement committed, int votersMin) {
    this.committed = committed;
    this.votersMin = votersMin;
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    ReplicatedGroup group = member.group();
    Configuration previous = last.orElse(group.founders());
    Configuration next = committed.configuration(group);
    if (next.equals(previous)) {
      return;
    }
    last = Optional.of(next);
    long staying =
        previous.voters().stream()
            .filter(voter -> next.isVoter(voter) || !committed.isDrainingOrRemoved(voter))
            .count();
    RULE.require(
        next.voters().size() >= Math.min(votersMin, staying)
            && next.voters().stream().allMatch(previous::isMember),
        "group %d goes from %s to %s",
        group.number(),
        previous,
        next);
  }
}
