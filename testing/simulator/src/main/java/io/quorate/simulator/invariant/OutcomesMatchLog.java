package io.quorate.simulator.invariant;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The outcomes that clients receive match the log (M1.3). A command that is done was applied at
/// the reported index with the reported result. A rejected command is never applied, not even
/// later.
///
/// Each command has one outcome, so the entry can be forgotten after it.
final class OutcomesMatchLog implements Observer.OnApply {
  private static final Rule RULE = Rule.of(OutcomesMatchLog.class);

  private record Applied(long index, KvResult result) {}

  private final Map<Bytes, Applied> applied = new HashMap<>();
  private final Set<Bytes> refused = new HashSet<>();
  private long lastIndex;

  @Override
  public void onApply(Member member, long index, Bytes command, KvResult result) {
    if (index > lastIndex) {
      lastIndex = index;
      applied.put(command, new Applied(index, result));
      RULE.require(
          !refused.contains(command),
          "%s was reported as rejected and is now applied at %d",
          command,
          index);
    }
  }

  @Override
  public void onRetriedResult(Bytes command, KvResult result) {
    Optional<KvResult> truth = Optional.ofNullable(applied.get(command)).map(Applied::result);
    RULE.require(
        truth.equals(Optional.of(result)),
        "the reported result of %s is %s, but the log says %s",
        command,
        result,
        truth);
  }

  @Override
  public void onOutcome(Bytes command, Outcome<KvResult> outcome) {
    switch (outcome) {
      case Outcome.Done(var result, var index) -> {
        Optional<Applied> truth = Optional.ofNullable(applied.remove(command));
        RULE.require(
            truth.equals(Optional.of(new Applied(index, result))),
            "%s was reported as done at %d with %s, but the log says %s",
            command,
            index,
            result,
            truth);
      }
      case Outcome.Refused(var reason) -> {
        RULE.require(
            !applied.containsKey(command),
            "%s was applied and is now reported as rejected, %s",
            command,
            reason);
        refused.add(command);
      }
      case Outcome.Unknown(_) -> {}
    }
  }
}
