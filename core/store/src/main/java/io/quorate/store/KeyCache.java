package io.quorate.store;

import io.quorate.kv.mvcc.NodeRef;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Bounds the memory of the nodes of key trees that are also in files. It works like the
/// [PageCache], and is separate because each write passes through that one and would displace the
/// keys.
final class KeyCache {
  /// @param node a weak reference, because it keeps the files of a dropped keyspace open
  private record Entry(WeakReference<NodeRef> node, long bytes) {}

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private final ConcurrentLinkedQueue<Entry> added = new ConcurrentLinkedQueue<>();
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  /// How many entries were added since those of replaced nodes were removed.
  private int unswept;

  KeyCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  long bytesMax() {
    return bytesMax;
  }

  /// The node's thread may not [#trim] for a while.
  boolean hasRoom(boolean isScan) {
    return bytes.get() < (isScan ? bytesMax : bytesMax + bytesMax / 2);
  }

  void add(NodeRef node, long memory) {
    bytes.addAndGet(memory);
    added.add(new Entry(new WeakReference<>(node), memory));
  }

  /// Called on the node's thread, between commands.
  void trim() {
    takeAdded();
    if (unswept > entries.size() / 4) {
      unswept = 0;
      evictIf(node -> !node.isCurrent());
    }
    for (int spared = 0; bytes.get() > bytesMax && !entries.isEmpty(); ) {
      Entry oldest = entries.remove();
      NodeRef node = oldest.node.get();
      if (node != null && node.takeWasRead() && node.isCurrent() && spared++ < entries.size()) {
        entries.add(oldest);
      } else {
        evict(oldest);
      }
    }
  }

  /// Called like [#trim].
  void evictIf(Predicate<NodeRef> condition) {
    takeAdded();
    for (int left = entries.size(); left > 0; left--) {
      Entry next = entries.remove();
      NodeRef node = next.node.get();
      if (node == null || condition.test(node)) {
        evict(next);
      } else {
        entries.add(next);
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
    NodeRef node = entry.node.get();
    if (node != null) {
      node.evict();
    }
    bytes.addAndGet(-entry.bytes);
  }
}
