package io.quorate.simulator.invariant;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;

/// A follower appends no entries while the committed ones that it has not applied fill the account
/// of the logs.
final class UnappliedEntriesAreBounded implements Observer.OnRun {
  private static final Rule RULE = Rule.of(UnappliedEntriesAreBounded.class);

  private final long entriesMax;

  UnappliedEntriesAreBounded(Settings settings) {
    int bytes = settings.sizes().logMemoryBytes();
    entriesMax = bytes == 0 ? Long.MAX_VALUE : bytes / SnapshotOptions.ENTRY_OVERHEAD;
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Engine.Status was = before.engine();
    Engine.Status is = after.engine();
    long unapplied = was.commitIndex() - Math.max(before.appliedIndex(), was.baseIndex());
    boolean follows = was.leader().isPresent() && !was.leads() && !is.leads();
    if (unapplied > entriesMax && follows && is.baseIndex() == was.baseIndex()) {
      RULE.require(
          is.lastIndex() <= was.lastIndex(),
          "node %s appends entry %d although %d entries wait to be applied",
          member.id(),
          is.lastIndex(),
          unapplied);
    }
  }
}
