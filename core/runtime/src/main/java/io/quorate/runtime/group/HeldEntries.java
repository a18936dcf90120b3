package io.quorate.runtime.group;

import io.quorate.memory.Account;
import io.quorate.protocol.Content;
import io.quorate.protocol.Event;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.log.EntryMemory;
import io.quorate.runtime.log.ReplayBudget;
import java.util.Arrays;

/// Charges the committed entries that a replica holds in memory to its part of the account of the
/// logs. An entry counts until it is applied and evicted. Entries that are not committed yet are
/// limited at their leader, as commands without an outcome.
///
/// Owned by the node's thread.
public final class HeldEntries {
  /// The distance of two marks at most. The count is too high by less than that and one entry.
  private static final long MARK_BYTES_MAX = 4096;

  private final EntryMemory entryMemory;
  private final ReplayBudget replay;
  private final ApplyQueue applyQueue;
  private final Account account;
  private final long markBytes;

  // The marks: the ascending indexes of some held entries, and the value of totalBytes after each.
  private long[] markIndexes = new long[0];
  private long[] markTotals = new long[0];
  private int markCount;

  /// The memory of all entries that were committed since the start, up to [#lastIndex].
  private long totalBytes;

  private long lastIndex;

  /// The value of [#totalBytes] at the last mark.
  private long markedBytes;

  /// The value of [#totalBytes] after the entry [#releasedIndex].
  private long releasedBytes;

  private long releasedIndex;

  HeldEntries(EntryMemory entryMemory, ReplayBudget replay, ApplyQueue applyQueue) {
    this.entryMemory = entryMemory;
    this.replay = replay;
    this.applyQueue = applyQueue;
    this.account = entryMemory.newGroupPart();
    this.markBytes = Math.min(MARK_BYTES_MAX, account.bytesMax() / 64);
  }

  public void add(Event.Committed committed) {
    long before = totalBytes;
    lastIndex = committed.firstIndex() - 1;
    for (Content content : committed.contents()) {
      lastIndex++;
      totalBytes += SnapshotOptions.ENTRY_OVERHEAD;
      if (content instanceof Content.Command command) {
        totalBytes += command.payload().length();
      }
      if (totalBytes - markedBytes >= markBytes) {
        addMark();
      }
    }
    account.add(totalBytes - before);
  }

  private void addMark() {
    if (markCount == markIndexes.length) {
      markIndexes = Arrays.copyOf(markIndexes, 2 * markCount + 1);
      markTotals = Arrays.copyOf(markTotals, markIndexes.length);
    }
    markIndexes[markCount] = lastIndex;
    markTotals[markCount++] = totalBytes;
    markedBytes = totalBytes;
  }

  private int countMarksUpTo(long index) {
    int found = Arrays.binarySearch(markIndexes, 0, markCount, index);
    return Math.abs(found + 1);
  }

  /// The replica holds no entry up to this index any more.
  public void release(long index) {
    if (index > releasedIndex) {
      releasedBytes = totalBytes - bytesAfter(index);
      releasedIndex = index;
      int released = countMarksUpTo(index);
      markCount -= released;
      System.arraycopy(markIndexes, released, markIndexes, 0, markCount);
      System.arraycopy(markTotals, released, markTotals, 0, markCount);
      account.set(totalBytes - releasedBytes);
    }
  }

  /// The memory of the held entries after this index.
  private long bytesAfter(long index) {
    if (index >= lastIndex) {
      return 0;
    }
    int marks = countMarksUpTo(index);
    return totalBytes - (marks == 0 ? releasedBytes : markTotals[marks - 1]);
  }

  private long unappliedBytes() {
    return bytesAfter(applyQueue.appliedIndex());
  }

  /// Whether the replica must take no more entries or commands; see [EntryMemory#isFullFor].
  public boolean isFull() {
    return replay.isExhausted()
        || (!entryMemory.hasRoom() && entryMemory.isFullFor(unappliedBytes()));
  }

  public void close() {
    account.close();
  }
}
