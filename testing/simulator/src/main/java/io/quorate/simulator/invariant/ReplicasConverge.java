package io.quorate.simulator.invariant;

import io.quorate.kv.HashResult;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;
import java.util.Optional;

/// When no more writes arrive, all replicas reach the same state, byte for byte (M3.3).
final class ReplicasConverge implements Observer {
  private static final Rule RULE = Rule.of(ReplicasConverge.class);

  @Override
  public void onIdle(World world, ReplicatedGroup group) {
    Optional<HashResult> expected = Optional.empty();
    for (Member member : group.healthy()) {
      HashResult hash = member.replica().orElseThrow().hash();
      RULE.require(
          expected.isEmpty() || expected.get().equals(hash),
          "the idle node %s has state %s, but another has %s",
          member.id(),
          hash,
          expected);
      expected = Optional.of(hash);
    }
  }
}
