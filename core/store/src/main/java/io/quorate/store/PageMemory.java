package io.quorate.store;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The accounts that all keyspaces of a node share for their pages: the caches, the changed pages,
/// and what stays resident.
///
/// | all changed pages take | what happens |
/// | --- | --- |
/// | half of their account, or 72 MiB | the keyspaces with most write theirs in the background |
/// | five eighths | these writes stop taking turns |
/// | three quarters | a keyspace that has more than its fair part waits for its writes |
///
/// The fair parts add up to the last quarter. So a keyspace waits only for its own writes, and the
/// account is exceeded by one change at most.
///
/// Unlike a page of keys, a page of values does not change again, so it gains little by waiting.
/// From 8 MiB of them on, the keyspaces with most write theirs.
///
/// Owned by the node's thread, except for [#room] and the caches.
public final class PageMemory {
  /// Caches for a node that was given no memory budget.
  public static final long DEFAULT_CACHE_BYTES = 36 << 20;

  /// The same for a server. They hold 100,000 keys with values of 256 bytes, and take only what is
  /// used.
  public static final long SERVER_CACHE_BYTES = 96 << 20;

  /// More changed pages would save few writes, and make each snapshot long.
  private static final long UNWRITTEN_BYTES_MAX = 72 << 20;

  static final long UNWRITTEN_VALUE_BYTES = 8 << 20;

  /// Fewer values are not worth a sync.
  static final long VALUE_WRITE_BYTES_MIN = 48 << 10;

  /// Enough for watchers that keep up, and for the buffers of the next write.
  private static final long RECENT_BYTES = 4 << 20;

  private final PageCache keys;
  private final RecentPages recent;
  private final ValueCache values;
  private final Account changed;
  private final Account resident;
  private final HugeKeyTurns turns = new HugeKeyTurns();

  /// The keyspaces that have changed pages.
  private final Set<ChangedPages> holders = new LinkedHashSet<>();

  private volatile int holderCount;

  /// The lowest total since keyspaces were last asked to write.
  private long reclaimedAt;

  /// The part of the changed pages that has values, and its lowest total since keyspaces were last
  /// asked for them.
  private long valueBytes;

  private long valuesReclaimedAt;

  public PageMemory(MemoryAccounts accounts) {
    Account caches = accounts.of(Share.CACHES);
    long bytes = caches.bytesMax();
    // Every command needs keys, so small caches give them more than half.
    long cachedValueBytes = Math.clamp(bytes - SERVER_CACHE_BYTES / 2, bytes / 4, bytes / 2);
    this.keys = new PageCache(caches.part(), bytes - cachedValueBytes);
    long recentBytes = Math.clamp(RECENT_BYTES, cachedValueBytes / 12, cachedValueBytes / 2);
    this.recent = new RecentPages(caches.part(), recentBytes);
    this.values = new ValueCache(caches.part(), cachedValueBytes - recentBytes);
    this.changed = accounts.of(Share.PAGES);
    this.resident = accounts.of(Share.RESIDENT);
  }

  /// For a process without a server's accounts: the shares of its heap, with caches of this size.
  public static PageMemory withCaches(long cacheBytes) {
    MemoryTable table = MemoryTable.ofHeap(Runtime.getRuntime().maxMemory());
    return new PageMemory(new MemoryAccounts(table.with(Share.CACHES, cacheBytes)));
  }

  PageCache keys() {
    return keys;
  }

  RecentPages recent() {
    return recent;
  }

  ValueCache values() {
    return values;
  }

  HugeKeyTurns turns() {
    return turns;
  }

  Account changed() {
    return changed;
  }

  Account resident() {
    return resident;
  }

  /// How many more bytes a keyspace may change before it waits for its writes.
  ///
  /// @param own the bytes of its changed pages
  long room(long own) {
    long quarter = changed.bytesMax() / 4;
    return Math.max(changed.room() - quarter, quarter / Math.max(1, holderCount) - own);
  }

  /// Whether the changed pages take so much that failed writes must stop further commands.
  boolean isHalfFull() {
    return changed.bytes() > changed.bytesMax() / 2;
  }

  /// Whether the writes fall behind, so that commands will soon wait for them.
  boolean areWritesBehind() {
    return changed.bytes() > changed.bytesMax() / 8 * 5;
  }

  void setHolder(ChangedPages keyspace, boolean hasPages) {
    var _ = hasPages ? holders.add(keyspace) : holders.remove(keyspace);
    holderCount = holders.size();
  }

  void valuesChanged(long bytes) {
    valueBytes += bytes;
  }

  void trimCaches() {
    keys.trim();
    recent.trim();
    values.trim();
  }

  /// Trims the caches, and lets keyspaces write if all together have changed much, also idle ones.
  /// Only the largest write, and only until a little is free: each write then frees much.
  void reclaim() {
    trimCaches();
    reclaimValues();
    long threshold = Math.min(UNWRITTEN_BYTES_MAX, changed.bytesMax() / 2);
    long bytes = changed.bytes();
    reclaimedAt = Math.min(reclaimedAt, bytes);
    if (bytes <= threshold || bytes - reclaimedAt < threshold / 8) {
      return;
    }
    reclaimedAt = bytes;
    List<ChangedPages> largestFirst = new ArrayList<>(holders);
    largestFirst.sort(Comparator.comparingLong(ChangedPages::reportedBytes).reversed());
    for (int i = 0; i < largestFirst.size() && bytes > threshold - threshold / 8; i++) {
      bytes -= largestFirst.get(i).reportedBytes();
      largestFirst.get(i).writeSoon();
    }
  }

  private void reclaimValues() {
    valuesReclaimedAt = Math.min(valuesReclaimedAt, valueBytes);
    if (valueBytes <= UNWRITTEN_VALUE_BYTES
        || valueBytes - valuesReclaimedAt < UNWRITTEN_VALUE_BYTES / 8) {
      return;
    }
    valuesReclaimedAt = valueBytes;
    List<ChangedPages> largestFirst =
        holders.stream()
            .filter(each -> each.valueBytes() >= VALUE_WRITE_BYTES_MIN)
            .sorted(Comparator.comparingLong(ChangedPages::valueBytes).reversed())
            .toList();
    long excess = valueBytes - UNWRITTEN_VALUE_BYTES / 8 * 7;
    for (int i = 0; i < largestFirst.size() && excess > 0; i++) {
      excess -= largestFirst.get(i).valueBytes();
      largestFirst.get(i).writeValuesSoon();
    }
  }
}
