package io.quorate.server.keyspace.space;

import io.quorate.bytes.Bytes;
import io.quorate.client.DatabaseTransaction;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.Quota;
import io.quorate.store.KvGroup;

/// Compacts history that Quorate's own features write, and that their users do not know of.
///
/// - ZooKeeper's clients cannot read the history of a tree. The store itself drops it only after
///   many revisions, and one revision may have thousands of changes.
/// - Transactions over databases write and delete a key each. They share their keyspace with other
///   clients, so its history stays until half of the space is used, and the newest part even then.
///
/// Used on the node's thread.
public final class OwnHistory {
  /// The history may take this part of the quota, or of the resident memory.
  private static final int MEMORY_PART = 16;

  /// This part of the revisions stays in a keyspace that has other clients.
  private static final int KEPT_PART = 4;

  /// What it may take with its values, which are in files.
  private static final long BYTES_MAX = 128 << 20;

  private static final KvOperation.Range DECISION_LOG =
      new KvOperation.Range(Bytes.utf8(DatabaseTransaction.KEYS + "log"), Bytes.EMPTY);

  private final KvGroup keys;
  private final Quota quota;
  private final Account resident;

  /// The smallest sizes of the store since the last compaction. What it has grown since may be
  /// history.
  private long leastMemory = Long.MAX_VALUE;

  private long leastBytes = Long.MAX_VALUE;
  private boolean isCompacting;

  public OwnHistory(KvGroup keys, Quota quota, Account resident) {
    this.quota = quota;
    this.keys = keys;
    this.resident = resident;
  }

  /// To be called regularly while this node leads.
  public void limit() {
    KvStore store = keys.replica().store();
    leastMemory = Math.min(leastMemory, store.residentMemory());
    leastBytes = Math.min(leastBytes, store.bytesInUse());
    boolean isPossible =
        !isCompacting && store.isCompactionDone() && store.revision() > store.compactRevision();
    if (!isPossible) {
      return;
    }
    if (store.hasTree() && isDue(store)) {
      compact(store, store.revision());
    } else if (!store.hasTree() && isHalfFull(store)) {
      compactIfItHasDecisionLog();
    }
  }

  /// Only a query may read keys: another thread may be changing them now.
  private void compactIfItHasDecisionLog() {
    isCompacting = true;
    keys.query(
        Consistency.SERIALIZABLE,
        OwnHistory::hasDecisionLog,
        outcome -> {
          isCompacting = false;
          if (outcome instanceof Outcome.Done<Boolean>(var hasLog, _) && hasLog) {
            KvStore store = keys.replica().store();
            long history = store.revision() - Math.max(0, store.compactRevision());
            compact(store, store.revision() - history / KEPT_PART);
          }
        });
  }

  private void compact(KvStore store, long revision) {
    isCompacting = true;
    leastMemory = store.residentMemory();
    leastBytes = store.bytesInUse();
    keys.submit(new Command.Compact(revision, false), _ -> isCompacting = false);
  }

  /// Whether a limit is reached, or half used while the store has grown enough for a compaction to
  /// be worth while.
  private boolean isHalfFull(KvStore store) {
    long memoryMax = resident.bytesMax();
    return quota.isReached(store.bytesInUse())
        || KeyspaceSize.isNearlyFull(resident)
        || (store.bytesInUse() > quota.bytes() / 2
            && store.bytesInUse() - leastBytes > quota.bytes() / MEMORY_PART)
        || (resident.bytes() > memoryMax / 2
            && store.residentMemory() - leastMemory > memoryMax / MEMORY_PART);
  }

  private static boolean hasDecisionLog(KvStore store) {
    return store.range(DECISION_LOG) instanceof KvResponse.Range found && !found.kvs().isEmpty();
  }

  /// Near a limit every deletion has to free its space.
  private boolean isDue(KvStore store) {
    return store.bytesInUse() - leastBytes > Math.min(BYTES_MAX, quota.bytes() / MEMORY_PART)
        || !quota.allows(quota.bytes() / MEMORY_PART, store.bytesInUse())
        || resident.room() < resident.bytesMax() / MEMORY_PART;
  }
}
