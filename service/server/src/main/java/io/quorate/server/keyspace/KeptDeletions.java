package io.quorate.server.keyspace;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvStore;
import io.quorate.runtime.Outcome;
import io.quorate.store.KvGroup;
import java.util.List;

/// Frees the keys of a large deletion after a compaction at exactly its revision.
///
/// Such a compaction keeps them, because a watch may still begin there. But "delete, then compact
/// at the present revision" is the remedy for a full store, which then refuses the write that a
/// later compaction needs. So the leader makes that revision, and compacts once more.
///
/// Used on the node's thread.
final class KeptDeletions {
  /// Less is not worth a revision that no client has asked for.
  private static final long BYTES_MIN = 1 << 20;

  private static final Bytes KEY = Bytes.utf8("quorate/compaction");

  /// Makes a revision, and leaves the keys as they are.
  private static final Command NEXT_REVISION =
      new Command.Txn(
          List.of(new Compare(KEY, Compare.Relation.EQUAL, new Compare.Operand.Version(0))),
          List.of(new Command.Put(KEY, Bytes.EMPTY), new Command.DeleteRange(KEY)),
          List.of());

  private final KvGroup keys;

  /// Identifies the last command, so that one without effect is not repeated.
  private long triedAt;

  KeptDeletions(KvGroup keys) {
    this.keys = keys;
  }

  /// Whether the leader is going to free some.
  static boolean areLarge(KvStore store) {
    return store.keptDeletions() >= BYTES_MIN;
  }

  /// To be called regularly by the leader.
  void free() {
    KvStore store = keys.replica().store();
    long compacted = store.compactRevision();
    boolean isPresent = store.revision() == compacted;
    long step = 2 * compacted + (isPresent ? 0 : 1);
    if (areLarge(store) && triedAt != step) {
      triedAt = step;
      keys.submit(
          isPresent ? NEXT_REVISION : new Command.Compact(compacted + 1, false),
          outcome -> {
            if (!(outcome instanceof Outcome.Done)) {
              triedAt = 0;
            }
          });
    }
  }
}
