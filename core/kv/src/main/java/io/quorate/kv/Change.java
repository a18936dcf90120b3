package io.quorate.kv;

import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import org.jspecify.annotations.Nullable;

/// One key changed in one revision.
public final class Change {
  /// About how much memory an event takes in addition to its keys and values.
  private static final int OVERHEAD = 192;

  private final ChangeLog.View log;
  private final LoggedChange logged;
  private final boolean hasReplaced;

  /// @param isReplacedNeeded whether the log still has the value before this revision
  Change(ChangeLog.View log, LoggedChange logged, boolean isReplacedNeeded) {
    this.log = log;
    this.logged = logged;
    this.hasReplaced = isReplacedNeeded && logged.replacedRevision() > 0;
  }

  /// The new version, possibly a [deletion][KeyValue#isDeletion].
  public KeyValue kv() {
    return logged.kv();
  }

  /// Reads the value before this revision; null if the key did not exist, or if the value is
  /// compacted.
  public @Nullable KeyValue replaced() {
    return hasReplaced ? log.read(logged.replacedRevision(), logged.replacedSub()) : null;
  }

  /// Whether [#replaced] does not have to wait for a disk.
  public boolean isReplacedInMemory() {
    return !hasReplaced || log.isInMemory(logged.replacedRevision(), logged.replacedSub());
  }

  public long revision() {
    return kv().modRevision();
  }

  /// About how much memory an event takes.
  ///
  /// @param replaced the other value in it; null if there is none
  public static long footprint(KeyValue change, @Nullable KeyValue replaced) {
    return OVERHEAD + length(change) + (replaced == null ? 0 : length(replaced));
  }

  private static long length(KeyValue kv) {
    return (long) kv.key().length() + kv.value().length();
  }
}
