package io.quorate.simulator.server.placement;

import io.quorate.protocol.Configuration;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;

/// A server never releases a replica that votes in the newest committed configuration of its group.
public final class NeededReplicasStay implements Observer.OnSubmit {
  private static final Rule RULE = Rule.of(NeededReplicasStay.class);

  private final CommittedPlacement committed;

  public NeededReplicasStay(CommittedPlacement committed) {
    this.committed = committed;
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (Member.releasesReplica(record)) {
      Configuration newest = committed.configuration(member.group());
      RULE.require(
          !newest.isVoter(member.id()),
          "node %s releases its replica of group %d, whose members are %s",
          member.id(),
          member.group().number(),
          newest);
    }
  }
}
