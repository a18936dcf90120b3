package io.quorate.runtime.replica;

import io.quorate.memory.Account;
import io.quorate.protocol.Content;
import io.quorate.protocol.Event;
import io.quorate.runtime.SnapshotOptions;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Charges the committed entries that a replica holds in memory to its part of the account of the
/// logs. An entry counts until it is applied and the log has dropped it. Entries that are not
/// committed yet are limited at their leader, as commands without an outcome.
///
/// Owned by the node's thread.
public final class HeldEntries {
  /// The distance of two marks at most. The count is too high by less than that and one entry.
  private static final long MARK_BYTES_MAX = 4096;

  private final Account account;
  private final long markBytes;

  /// For some of the held entries, by index: the value of [#totalBytes] after that entry.
  private final NavigableMap<Long, Long> marks = new TreeMap<>();

  /// The memory of all entries that were committed since the start, up to [#lastIndex].
  private long totalBytes;

  private long lastIndex;

  /// The value of [#totalBytes] at the last mark.
  private long markedBytes;

  /// The value of [#totalBytes] after the entry [#releasedIndex].
  private long releasedBytes;

  private long releasedIndex;

  HeldEntries(Account account) {
    this.account = account;
    this.markBytes = Math.min(MARK_BYTES_MAX, account.bytesMax() / 64);
  }

  /// Returns the memory of these entries.
  long add(Event.Committed committed) {
    long before = totalBytes;
    lastIndex = committed.firstIndex() - 1;
    for (Content content : committed.contents()) {
      lastIndex++;
      totalBytes += SnapshotOptions.ENTRY_OVERHEAD;
      if (content instanceof Content.Command command) {
        totalBytes += command.payload().length();
      }
      if (totalBytes - markedBytes >= markBytes) {
        markedBytes = totalBytes;
        marks.put(lastIndex, totalBytes);
      }
    }
    account.add(totalBytes - before);
    return totalBytes - before;
  }

  /// The replica holds no entry up to this index any more.
  void release(long index) {
    if (index > releasedIndex) {
      releasedBytes = totalBytes - bytesAfter(index);
      releasedIndex = index;
      marks.headMap(index, true).clear();
      account.set(totalBytes - releasedBytes);
    }
  }

  /// The memory of the held entries after this index.
  public long bytesAfter(long index) {
    if (index >= lastIndex) {
      return 0;
    }
    Map.Entry<Long, Long> mark = marks.floorEntry(index);
    return totalBytes - (mark == null ? releasedBytes : mark.getValue());
  }

  void close() {
    account.close();
  }
}
