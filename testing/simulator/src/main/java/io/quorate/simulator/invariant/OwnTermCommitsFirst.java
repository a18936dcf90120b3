package io.quorate.simulator.invariant;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;

/// A Raft leader commits entries of earlier terms only together with one of its own (§5.4.2). A
/// quorum of copies does not protect them from being replaced (figure 8).
///
/// This observer must run before [CommittedOnMajority], which adds to the committed entries.
final class OwnTermCommitsFirst implements Observer.OnRun {
  private static final Rule RULE = Rule.of(OwnTermCommitsFirst.class);

  private final CommittedEntries committed;

  OwnTermCommitsFirst(CommittedEntries committed) {
    this.committed = committed;
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Engine.Status status = after.engine();
    long known = Math.max(committed.lastIndex(), before.engine().commitIndex());
    if (status.leads() && status.commitIndex() > known) {
      long term = member.submitted().termAt(status.commitIndex());
      RULE.require(
          term == status.epoch(),
          "node %s leads term %d and commits up to entry %d of term %d",
          member.id(),
          status.epoch(),
          status.commitIndex(),
          term);
    }
  }
}
