package io.quorate.server.keyspace.space;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.Quota;
import io.quorate.store.KvGroup;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// Counts the requests that this server was right to refuse for lack of space.
///
/// A server decides by its own replica. That may be larger than the others: because it has not yet
/// applied a compaction, or not yet dropped all obsolete versions. So a refusal is confirmed only
/// if there is still no room when the replica is up to date and its compaction is done. Otherwise
/// an alarm could return after the operator has made room and removed it.
final class SpaceRefusals {
  private final KvGroup keys;
  private final Supplier<Quota> quota;
  private final LongPredicate hasRoom;

  /// The largest growth that was refused and is not confirmed, or 0.
  private final AtomicLong unconfirmed = new AtomicLong();

  private long confirmed;
  private boolean isConfirming;

  /// @param hasRoom whether this server would accept such a growth now
  SpaceRefusals(KvGroup keys, Supplier<Quota> quota, LongPredicate hasRoom) {
    this.keys = keys;
    this.quota = quota;
    this.hasRoom = hasRoom;
  }

  /// Called from any thread.
  void add(long growth) {
    unconfirmed.accumulateAndGet(growth, Math::max);
  }

  /// Grows whenever refusals are confirmed. Called on the node's thread.
  long confirmed() {
    return confirmed;
  }

  /// Begins to check the refusals since the last call, if any. To be called regularly, on the
  /// node's thread.
  void confirm() {
    if (isConfirming || unconfirmed.get() == 0) {
      return;
    }
    isConfirming = true;
    long growth = unconfirmed.getAndSet(0);
    keys.query(
        Consistency.LINEARIZABLE,
        store ->
            store.isCompactionDone() && !CompactionPolicy.willFreeDeletions(store, quota.get()),
        outcome -> {
          isConfirming = false;
          if (!(outcome instanceof Outcome.Done<Boolean>(var isCompactionDone, _))
              || !isCompactionDone) {
            add(growth); // to be checked again
          } else if (!hasRoom.test(growth)) {
            confirmed++;
          }
        });
  }
}
