package io.quorate.simulator.invariant;

import io.quorate.kv.HashResult;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.Map;
import java.util.Optional;

/// When no more writes arrive, all replicas reach the same state, byte for byte (M3.3).
final class ReplicasConverge implements Observer {
  private static final Rule RULE = Rule.of(ReplicasConverge.class);

  @Override
  public void onIdle(Map<Member, HashResult> hashes) {
    Optional<HashResult> expected = Optional.empty();
    for (Map.Entry<Member, HashResult> member : hashes.entrySet()) {
      HashResult hash = member.getValue();
      RULE.require(
          expected.isEmpty() || expected.get().equals(hash),
          "the idle node %s has state %s, but another has %s",
          member.getKey().id(),
          hash,
          expected);
      expected = Optional.of(hash);
    }
  }
}
