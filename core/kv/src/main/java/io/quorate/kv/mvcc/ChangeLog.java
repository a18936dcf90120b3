package io.quorate.kv.mvcc;

import io.quorate.kv.KeyValue;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// All versions of all keys, with their values, in the order in which they were written. The
/// [KeyTree] knows which of them are still needed.
///
/// One thread changes the log; any thread may use its views.
public interface ChangeLog {
  /// Adds a change. It must be later than the last one.
  void append(LoggedChange change);

  /// Returns everything up to now. Takes constant time.
  View view();

  /// Whether [View#read] returns this version without waiting for a disk. That does not change
  /// before the next call of [#maintain].
  boolean isInMemory(long revision, int sub);

  /// About how much memory the log takes that writing pages does not free.
  long memory();

  /// How many more bytes of changed pages a command may make before they have to be written.
  default long room() {
    return Long.MAX_VALUE;
  }

  /// Waits until changed pages are written if there is no [#room]. A command calls this between two
  /// changes, but only if it does not run on the node's thread.
  ///
  /// @param isViewHeld whether the command keeps a view of its changes so far. Then their pages are
  ///   written in any case, because the view would keep them in memory without being counted
  default void makeRoom(KeyTree keys, boolean isViewHeld) {}

  /// Waits until no command of another store works with huge keys. Like [#makeRoom], only for a
  /// command that does not run on the node's thread. The turn lasts until [#endTurn].
  default void awaitTurn() {}

  /// Ends the turn of the present command, if it has one.
  default void endTurn() {}

  /// Compactions have dropped versions of about this total size since the last call. `keys` knows
  /// which are still needed.
  void dropped(long bytes, KeyTree keys);

  /// Does some work that must not be done in the middle of a command. Called regularly.
  ///
  /// @return whether earlier views keep something that the log does not need any more
  boolean maintain(KeyTree keys);

  /// The log up to a moment. Immutable; any thread may read it, and may have to wait for a disk.
  interface View {
    /// Returns a version that was needed at the time of the view.
    KeyValue read(long revision, int sub);

    /// Returns a version that was needed at the time of the view.
    default KeyValue read(Version version) {
      return read(version.revision(), version.sub());
    }

    /// Whether [#read] returns this version without waiting for a disk.
    boolean isInMemory(long revision, int sub);

    /// Returns the changes from revision `first` on, in order. Versions that were not needed at the
    /// time of the view may be missing.
    Iterator<LoggedChange> from(long first);

    /// Whether a file with changes from revision `first` on was taken from this view.
    default boolean isExpiredFrom(long first) {
      return false;
    }

    /// Creates a temporary file beside those of the log.
    default SortFile newSortFile() throws SortFile.UnusableException {
      throw new SortFile.UnusableException("the log has no files");
    }
  }

  /// A change, and where to find the version that it has replaced.
  ///
  /// @param sub the position of this change among those of its revision, from 0
  /// @param replacedRevision the revision of the living version before this revision; 0 if there
  ///   was none
  record LoggedChange(KeyValue kv, int sub, long replacedRevision, int replacedSub) {
    public static LoggedChange of(KeyValue kv, int sub, @Nullable Version replaced) {
      return replaced == null
          ? new LoggedChange(kv, sub, 0, 0)
          : new LoggedChange(kv, sub, replaced.revision(), replaced.sub());
    }
  }
}
