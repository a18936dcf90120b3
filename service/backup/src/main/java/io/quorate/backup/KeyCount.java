package io.quorate.backup;

import io.quorate.kv.KeyValue;

/// Counts the keys at the end of a history, in constant memory.
///
/// A complete compaction leaves at most one change of each key up to its revision. After that
/// revision, a key begins with version 1 and ends with a deletion. So the count is too low if the
/// history lacks the beginning of a key that it changes later.
public final class KeyCount {
  private final long compactRevision;
  private long keys;

  public KeyCount(long compactRevision) {
    this.compactRevision = compactRevision;
  }

  public void add(KeyValue change) {
    if (change.modRevision() <= compactRevision) {
      keys += change.isDeletion() ? 0 : 1;
    } else if (change.isDeletion()) {
      keys--;
    } else if (change.version() == 1) {
      keys++;
    }
  }

  public long keys() {
    return keys;
  }
}
