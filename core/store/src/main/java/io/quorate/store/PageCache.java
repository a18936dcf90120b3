package io.quorate.store;

import io.quorate.kv.mvcc.Evictable;
import io.quorate.memory.Account;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/// Bounds the memory of the pages of keys that are also in files, for all keyspaces of a node.
///
/// Any thread may add a page that it has read while there is room. Only the node's thread evicts
/// pages ([#trim]), so a page that a short command has found in memory stays there until the
/// command has ended. It keeps an eighth of the cache free for the other threads.
///
/// Pages are evicted in the order in which they came, unless they were read since (the "second
/// chance" algorithm).
final class PageCache {
  /// @param page a weak reference, because a page keeps the files of a dropped keyspace open
  private record Entry(WeakReference<Evictable> page, Evictable.Usage usage, long bytes) {}

  private final Account account;
  private final long bytesMax;
  private final long trimmedBytes;
  private final ConcurrentLinkedQueue<Entry> added = new ConcurrentLinkedQueue<>();
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  /// How many entries were added since those of replaced pages were removed.
  private int unswept;

  /// @param account used by this cache alone
  PageCache(Account account, long bytesMax) {
    this.account = account;
    this.bytesMax = bytesMax;
    this.trimmedBytes = bytesMax - bytesMax / 8;
  }

  /// Whether a page that was read may be added.
  ///
  /// @param isScan whether it was read with many others, which must not displace any
  boolean hasRoom(boolean isScan) {
    return account.bytes() < (isScan ? trimmedBytes : bytesMax) && account.room() > 0;
  }

  /// @param page its owner has to refer to it until it is evicted
  void add(Evictable page, long memory) {
    account.add(memory);
    added.add(new Entry(new WeakReference<>(page), page.usage(), memory));
  }

  /// Called on the node's thread.
  void trim() {
    takeAdded();
    if (unswept > entries.size() / 4) {
      unswept = 0;
      sweep();
    }
    for (int spared = 0; isTooLarge() && !entries.isEmpty(); ) {
      Entry oldest = entries.remove();
      if (oldest.usage.wasRead && !oldest.usage.isStale && spared++ < entries.size()) {
        oldest.usage.wasRead = false;
        entries.add(oldest);
      } else {
        evict(oldest);
      }
    }
  }

  private boolean isTooLarge() {
    return account.bytes() > trimmedBytes || account.room() < 0;
  }

  private void sweep() {
    for (int left = entries.size(); left > 0; left--) {
      Entry next = entries.remove();
      if (next.usage.isStale) {
        evict(next);
      } else {
        entries.add(next);
      }
    }
  }

  /// Frees some pages at once. They count until it is their turn. Called on the node's thread.
  void evictIf(Predicate<Evictable> condition) {
    takeAdded();
    for (Entry entry : entries) {
      Evictable page = entry.page.get();
      if (page != null && condition.test(page)) {
        page.evict();
      }
    }
  }

  private void takeAdded() {
    for (Entry next = added.poll(); next != null; next = added.poll()) {
      entries.add(next);
      unswept++;
    }
  }

  private void evict(Entry entry) {
    Evictable page = entry.page.get();
    if (page != null) {
      page.evict();
    }
    account.add(-entry.bytes);
  }
}
