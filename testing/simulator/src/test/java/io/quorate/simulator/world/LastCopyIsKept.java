package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.runtime.ReplicaStatus;

/// A member can read all values when a change has made it the only voter. Clients may never read
/// the damaged one, and a later change may bring back a member that has it.
public final class LastCopyIsKept implements Observer.OnRun {
  public static final String NAME = "LastCopyIsKept";
  private static final Rule RULE = new Rule(NAME);

  public LastCopyIsKept() {}

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Configuration former = before.engine().configuration();
    Configuration present = after.engine().configuration();
    if (present.isSoleVoter(member.id())
        && !former.isSoleVoter(member.id())
        && member.machine().disk().hasDamagedValues()) {
      member.machine().pace().afterWakeUp(() -> requireReadable(member)); // not on its thread
    }
  }

  private static void requireReadable(Member member) {
    RULE.require(
        member.replica().map(KvReplica::isReadable).orElse(true),
        "node %s has become the only voter, and has damaged values",
        member.id());
  }
}
