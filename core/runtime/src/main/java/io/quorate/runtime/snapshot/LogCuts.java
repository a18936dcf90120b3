package io.quorate.runtime.snapshot;

import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.log.ReplayBudget;
import io.quorate.runtime.recovery.EntryIndex;

/// Decides how far the log of one group is cut, and counts the entries that no snapshot covers for
/// the [ReplayBudget].
///
/// Owned by the node's thread.
final class LogCuts {
  private final SnapshotOptions options;
  private final EntryIndex entries;
  private final ReplayBudget budget;

  /// The entries up to here are dropped as soon as a snapshot covers them.
  private long unwantedIndex;

  /// Of the entries that were applied since the last snapshot began.
  private long newBytes;

  /// Of the entries that only the snapshot under way covers.
  private long takenBytes;

  LogCuts(SnapshotOptions options, EntryIndex entries, ReplayBudget budget) {
    this.options = options;
    this.entries = entries;
    this.budget = budget;
  }

  void applied(long payloadBytes) {
    newBytes += payloadBytes + SnapshotOptions.ENTRY_OVERHEAD;
    budget.add(payloadBytes + SnapshotOptions.ENTRY_OVERHEAD);
  }

  long replayBytes() {
    return newBytes;
  }

  void snapshotBegins() {
    takenBytes = newBytes;
    newBytes = 0;
  }

  void snapshotEnded(boolean isWritten) {
    if (isWritten) {
      budget.add(-takenBytes);
    } else {
      newBytes += takenBytes;
    }
    takenBytes = 0;
  }

  /// Another member's snapshot covers all entries, or the group was dropped.
  void clear() {
    budget.add(-newBytes - takenBytes);
    newBytes = 0;
    takenBytes = 0;
  }

  void giveUp(long index) {
    unwantedIndex = Math.max(unwantedIndex, index);
  }

  /// How many of the entries that a snapshot at this index covers stay in the log.
  ///
  /// @param areNeeded whether a member fetches an earlier snapshot
  long keptEntries(long index, boolean areNeeded) {
    long wanted = Math.max(0, index - unwantedIndex);
    return areNeeded
        ? wanted
        : Math.min(
            wanted,
            Math.min(options.keptCommands(), entries.countBackFrom(index, options.keptBytes())));
  }
}
