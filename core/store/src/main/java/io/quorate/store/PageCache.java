package io.quorate.store;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of pages that are also in files. All logs of a node share it.
///
/// Any thread may add a page that it has read. Only the node's thread removes pages ([#trim]), and
/// only between commands: so a value that a command has found in memory stays there until the
/// command has ended.
///
/// Pages are removed in the order in which they came, unless they were read since (the "second
/// chance" algorithm).
public final class PageCache {
  /// @param segment a weak reference, because a segment that was replaced keeps its file open
  private record Entry(WeakReference<Segment> segment, int at, Page page) {
    long bytes() {
      return (long) page.content().length() + OVERHEAD;
    }
  }

  /// The memory of a page apart from its content.
  private static final int OVERHEAD = 128;

  /// For a node that has nothing else to do.
  public static final long DEFAULT_BYTES = 8 << 20;

  private final long bytesMax;
  private final KeyCache keys;
  private final AtomicLong bytes = new AtomicLong();
  private final ConcurrentLinkedQueue<Entry> added = new ConcurrentLinkedQueue<>();
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  /// With three times as much for keys.
  public PageCache(long bytesMax) {
    this(bytesMax, 3 * bytesMax);
  }

  /// @param keyBytesMax for keys that are also in files
  public PageCache(long bytesMax, long keyBytesMax) {
    this.bytesMax = bytesMax;
    this.keys = new KeyCache(keyBytesMax);
  }

  KeyCache keys() {
    return keys;
  }

  /// Whether a page that was read may be added. The node's thread may not [#trim] for a while.
  boolean hasRoom() {
    return bytes.get() < 2 * bytesMax;
  }

  void add(Segment segment, int at, Page page) {
    Entry entry = new Entry(segment.reference(), at, page);
    bytes.addAndGet(entry.bytes());
    added.add(entry);
  }

  void trim() {
    keys.trim();
    for (Entry next = added.poll(); next != null; next = added.poll()) {
      entries.add(next);
    }
    int spared = 0;
    while (bytes.get() > bytesMax && !entries.isEmpty()) {
      Entry oldest = entries.remove();
      if (oldest.page.wasRead && spared < entries.size()) {
        oldest.page.wasRead = false;
        entries.add(oldest);
        spared++;
      } else {
        Segment segment = oldest.segment.get();
        if (segment != null) {
          segment.evict(oldest.at);
        }
        bytes.addAndGet(-oldest.bytes());
      }
    }
  }
}
