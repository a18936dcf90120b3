package io.quorate.server.keyspace.space;

import io.quorate.kv.Command;
import io.quorate.kv.state.Cleanup;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.LeaseHold;
import io.quorate.runtime.Outcome;
import io.quorate.store.KvGroup;

/// Frees the keys of a large deletion after a compaction at its revision, which is the present one.
///
/// Such a compaction keeps them, because a watch may still begin there. But "delete, then compact
/// at the present revision" is the remedy for a full store, which then refuses the write that a
/// later compaction needs. So the leader makes that revision, and compacts once more.
///
/// Used on the node's thread.
public final class KeptDeletions {
  /// Less is not worth a revision that no client has asked for.
  private static final long BYTES_MIN = 1 << 20;

  private final KvGroup keys;

  /// The compaction whose deletions this frees, and the one that it has made itself. History that a
  /// client has kept stays.
  private long followed;

  private long own;

  public KeptDeletions(KvGroup keys) {
    this.keys = keys;
  }

  /// Whether the leader is going to free some.
  static boolean areLarge(KvStore store) {
    return store.keptDeletions() >= BYTES_MIN && store.revision() <= store.compactRevision() + 1;
  }

  /// To be called regularly by the leader.
  ///
  /// @param isNearLimit whether the room is needed. Then they are also freed if another write came
  ///   after the deletion, as a small one can at any time.
  public void free(boolean isNearLimit) {
    KvStore store = keys.replica().store();
    long compacted = store.compactRevision();
    if (store.keptDeletions() >= BYTES_MIN
        && (store.revision() == compacted || isNearLimit)
        && compacted != followed
        && compacted != own
        && LeaseHold.in(store).isEmpty()) {
      followed = compacted;
      if (store.revision() == compacted) {
        submit(Cleanup.nextRevision(store), () -> followed = 0);
      }
    }
    if (compacted == followed && store.revision() > compacted && own != compacted + 1) {
      own = compacted + 1;
      submit(new Command.Compact(own, false), () -> own = 0);
    }
  }

  private void submit(Command command, Runnable failed) {
    keys.submit(
        command,
        outcome -> {
          if (!(outcome instanceof Outcome.Done)) {
            failed.run();
          }
        });
  }
}
