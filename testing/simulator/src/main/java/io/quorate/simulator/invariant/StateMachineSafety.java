package io.quorate.simulator.invariant;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.store.StoreStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Raft's state machine safety: no two nodes apply different commands at the same index (figure 3).
/// A hash over the results of all commands so far shows that equal commands lead to equal states.
final class StateMachineSafety implements Observer.OnApply, Observer.OnSubmit {
  private static final Rule RULE = Rule.of(StateMachineSafety.class);

  private record Applied(Bytes command, long history) {}

  /// What was first applied at each index.
  private final NavigableMap<Long, Applied> applied = new TreeMap<>();

  /// The hash of each replica. A replica that has loaded a snapshot has none before its next
  /// command, and continues from that of the others.
  private final Map<Member, @Nullable Long> histories = new HashMap<>();

  @Override
  public void onStart(Member member) {
    histories.put(member, 0L);
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (Member.releasesReplica(record)) {
      onStart(member);
    }
  }

  @Override
  public void onLoaded(Member member, boolean starts, StoreStatus loaded) {
    histories.put(member, null);
  }

  @Override
  public void onApply(Member member, long index, Bytes command, KvResult result) {

    Long before = histories.getOrDefault(member, 0L);
    long history = after(before == null ? historyBefore(index) : before, command, result);
    histories.put(member, history);
    Applied other = applied.get(index);
    if (other == null) {
      applied.put(index, new Applied(command, history));
    } else if (other.history != history || !other.command.equals(command)) {
      throw RULE.broken(
          other.command.equals(command)
              ? "the state of node %s differs from that of other nodes after %d"
                  .formatted(member.id(), index)
              : "node %s applies %s at %d, where another node has applied %s"
                  .formatted(member.id(), command, index, other.command));
    }
  }

  private long historyBefore(long index) {
    Map.Entry<Long, Applied> earlier = applied.lowerEntry(index);
    return earlier == null ? 0 : earlier.getValue().history;
  }

  private static long after(long history, Bytes command, KvResult result) {
    long next = (history ^ hash(result) ^ command.crc32c()) * 0x9E3779B97F4A7C15L;
    return next ^ next >>> 31;
  }

  /// Enum constants have different hash codes in each JVM, so their names are hashed.
  private static long hash(KvResult result) {
    return result instanceof KvError error ? error.name().hashCode() : result.hashCode();
  }
}
