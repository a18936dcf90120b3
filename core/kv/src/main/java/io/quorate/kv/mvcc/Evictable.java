package io.quorate.kv.mvcc;

/// A page in memory that is also in a file, as a cache sees it.
public interface Evictable {
  /// Whether the page is still in memory, and the present state may need it.
  boolean isCurrent();

  /// Returns whether the page was read since the last call.
  boolean takeWasRead();

  /// Frees the memory of the page.
  void evict();
}
