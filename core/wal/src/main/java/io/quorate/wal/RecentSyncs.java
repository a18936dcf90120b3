package io.quorate.wal;

import java.util.concurrent.atomic.AtomicLongArray;

/// When the last batches of the log were written and synced, in the time of [System#nanoTime].
/// Written by the log's thread, and read by any thread.
public final class RecentSyncs {
  private static final int SIZE = 1024;
  private static final long UNFINISHED = Long.MAX_VALUE;

  private final AtomicLongArray beginnings = new AtomicLongArray(SIZE);
  private final AtomicLongArray ends = new AtomicLongArray(SIZE);
  private volatile int last;

  RecentSyncs() {}

  void begin(long now) {
    int next = (last + 1) % SIZE;
    beginnings.setRelease(next, now);
    ends.setRelease(next, UNFINISHED);
    last = next;
  }

  void end(long now) {
    ends.setRelease(last, now);
  }

  /// The time that the two longest syncs took of a period, including an unfinished one. A record
  /// waits for at most two: the one that is under way, and its own. The sum of all syncs would say
  /// nothing, because a busy log always syncs.
  public long nanosBetween(long from, long to) {
    long longest = 0;
    long second = 0;
    int newest = last;
    for (int age = 0; age < SIZE; age++) {
      int index = Math.floorMod(newest - age, SIZE);
      long end = ends.get(index);
      long endAfter = (end == UNFINISHED ? to : end) - from;
      if (endAfter <= 0) {
        break;
      }
      long overlap = Math.min(endAfter, to - from) - Math.max(beginnings.get(index) - from, 0);
      second = Math.max(second, Math.min(longest, overlap));
      longest = Math.max(longest, overlap);
    }
    return longest + second;
  }
}
