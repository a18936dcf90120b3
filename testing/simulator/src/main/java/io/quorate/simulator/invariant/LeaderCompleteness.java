package io.quorate.simulator.invariant;

import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;

/// Raft's leader completeness: a new leader has all entries that were committed in earlier terms
/// (figure 3). By [LogMatching] it is enough to check the last one.
final class LeaderCompleteness implements Observer.OnRun {
  private static final Rule RULE = Rule.of(LeaderCompleteness.class);

  private final CommittedEntries committed;

  LeaderCompleteness(CommittedEntries committed) {
    this.committed = committed;
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    boolean elected =
        after.engine().leads()
            && !(before.engine().leads() && before.engine().epoch() == after.engine().epoch());
    if (elected && committed.last().term() < after.engine().epoch()) {
      RULE.require(
          member.submitted().holds(committed.last()),
          "node %s leads in term %d without the committed entry %s; its log ends at %s",
          member.id(),
          after.engine().epoch(),
          committed.last(),
          member.submitted().last());
    }
  }
}
