package io.quorate.simulator.invariant;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;

/// A node's term, commit index and applied index never decrease, and it applies only committed
/// entries.
final class MonotonicTermsAndCommit implements Observer.OnRun {
  private static final Rule RULE = Rule.of(MonotonicTermsAndCommit.class);

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Engine.Status was = before.engine();
    Engine.Status is = after.engine();
    RULE.require(
        is.epoch() >= was.epoch()
            && is.commitIndex() >= was.commitIndex()
            && after.appliedIndex() >= before.appliedIndex()
            && after.appliedIndex() <= is.commitIndex(),
        "node %s went from %s to %s",
        member.id(),
        before,
        after);
  }

  @Override
  public void onStart(Member member) {
    RULE.require(
        member.diskLoss().isPresent()
            || member.hasRebuiltLog()
            || (member.submitted().hardState().term() >= member.durable().hardState().term()
                && member
                        .submitted()
                        .acceptances()
                        .promised()
                        .compareTo(member.durable().acceptances().promised())
                    >= 0),
        "node %s restarts with %s and promise %s, after %s and %s",
        member.id(),
        member.submitted().hardState(),
        member.submitted().acceptances().promised(),
        member.durable().hardState(),
        member.durable().acceptances().promised());
  }
}
