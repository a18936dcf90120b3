package io.quorate.server.keyspace;

import io.quorate.kv.Command;
import io.quorate.kv.KvStore;
import io.quorate.server.cluster.Quota;
import io.quorate.store.KvGroup;

/// Compacts the history of a tree when it takes much room. ZooKeeper's clients cannot read history,
/// and cannot compact it. The store itself drops it only after many revisions, and one revision may
/// have thousands of changes.
///
/// Used on the node's thread.
final class TreeHistory {
  /// The history may take this part of the memory for keys.
  private static final int MEMORY_PART = 16;

  /// What it may take with its values, which are in files.
  private static final long BYTES_MAX = 128 << 20;

  private final KvGroup keys;
  private final StoreMemory memory;

  /// The smallest sizes of the store since the last compaction. What it has grown since may be
  /// history.
  private long leastMemory = Long.MAX_VALUE;

  private long leastBytes = Long.MAX_VALUE;
  private boolean isCompacting;

  TreeHistory(KvGroup keys, StoreMemory memory) {
    this.keys = keys;
    this.memory = memory;
  }

  /// To be called regularly while this node leads.
  void limit() {
    KvStore store = keys.replica().store();
    leastMemory = Math.min(leastMemory, store.memoryInUse());
    leastBytes = Math.min(leastBytes, store.bytesInUse());
    boolean isPossible =
        !isCompacting && store.isCompactionDone() && store.revision() > store.compactRevision();
    if (store.hasTree() && isPossible && isDue(store)) {
      isCompacting = true;
      leastMemory = store.memoryInUse();
      leastBytes = store.bytesInUse();
      keys.submit(new Command.Compact(store.revision(), false), _ -> isCompacting = false);
    }
  }

  /// Near the limit every deletion has to free its memory.
  private boolean isDue(KvStore store) {
    long memoryMax =
        memory.limit().equals(Quota.NONE) ? BYTES_MAX : memory.limit().bytes() / MEMORY_PART;
    return store.memoryInUse() - leastMemory > memoryMax
        || store.bytesInUse() - leastBytes > BYTES_MAX
        || !memory.allows(memoryMax);
  }
}
