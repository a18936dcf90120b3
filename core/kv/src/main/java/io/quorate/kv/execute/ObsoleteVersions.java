package io.quorate.kv.execute;

import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ColdNodes;
import io.quorate.kv.mvcc.KeyPosition;
import io.quorate.kv.mvcc.KeyTree;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Versions that compactions have made invisible but that are still stored.
///
/// Dropping them takes a pass over all keys, which is done after the compaction in small steps. The
/// pass stops while changed pages have no room. Its progress is not visible: reads at compacted
/// revisions are refused, and hashes and snapshots skip what is not
/// [needed][io.quorate.kv.mvcc.Version#firstNeeded].
public final class ObsoleteVersions {
  /// Dropping versions of this size takes as long as a step that drops none.
  private static final int BYTES_PER_STEP = 16 << 10;

  private final KeyTree keys;
  private final ChangeLog log;

  /// Where the current pass continues; null if there is none.
  private @Nullable KeyPosition next;

  /// Whether there was another compaction since the current pass began.
  private boolean isPassRepeated;

  /// The size of what was dropped since the log was told.
  private long dropped;

  /// [KeyTree#keptDeletions] when the current pass began.
  private long keptBefore;

  private long keptDeletions;

  public ObsoleteVersions(KeyTree keys, ChangeLog log) {
    this.keys = keys;
    this.log = log;
  }

  /// There was a compaction.
  public void add() {
    keptDeletions = 0;
    keptBefore = keys.keptDeletions();
    isPassRepeated = next != null;
    next = next == null ? KeyPosition.first() : next;
  }

  /// Drops what is obsolete of some keys.
  ///
  /// @param steps a step is for some neighbouring keys; fewer are done if that drops much
  /// @param compacted the revision of the last compaction
  public void drop(int steps, long compacted) {
    boolean isPassing = next != null;
    long before = keys.footprint();
    for (int i = 0; next != null && i < steps && log.room() > 0; i++) {
      next = keys.compact(next, compacted);
      if (keys.waitsForNodes()) {
        break;
      }
      i += (int) ((before - keys.footprint()) / BYTES_PER_STEP);
    }
    dropped += before - keys.footprint();
    if (next == null && dropped > 0) {
      log.dropped(dropped, keys);
      dropped = 0;
    }
    if (next == null && isPassRepeated) {
      isPassRepeated = false;
      next = KeyPosition.first();
      keptBefore = keys.keptDeletions();
    } else if (next == null && isPassing) {
      keptDeletions = keys.keptDeletions() - keptBefore;
    }
  }

  /// What has to be read before the pass can go on.
  public Optional<ColdNodes> coldNodes(long compacted) {
    return next != null && keys.waitsForNodes() && log.room() > 0
        ? Optional.of(new ColdNodes(keys.view(), next, compacted))
        : Optional.empty();
  }

  public boolean canProceed() {
    return next != null && !keys.waitsForNodes() && log.room() > 0;
  }

  public boolean isEmpty() {
    return next == null;
  }

  /// See `KvStore.keptDeletions`.
  public long keptDeletions() {
    return keptDeletions;
  }
}
