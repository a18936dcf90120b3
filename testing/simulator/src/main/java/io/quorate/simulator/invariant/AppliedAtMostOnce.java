package io.quorate.simulator.invariant;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.Map;

/// No command is applied twice. Clients never send two equal commands.
final class AppliedAtMostOnce implements Observer.OnApply {
  private static final Rule RULE = Rule.of(AppliedAtMostOnce.class);

  private final Map<Bytes, Long> places = new HashMap<>();
  private long lastIndex;

  /// By [StateMachineSafety] all replicas apply the same command at an index, so the first one is
  /// enough.
  @Override
  public void onApply(Member member, long index, Bytes command, KvResult result) {
    if (index <= lastIndex) {
      return;
    }
    lastIndex = index;
    Long earlier = places.putIfAbsent(command, index);
    RULE.require(earlier == null, "%s was applied at %d and again at %d", command, earlier, index);
  }
}
