package io.quorate.kv.mvcc;

/// A page in memory that is also in a file, as a cache sees it.
public interface Evictable {
  /// All that a cache decides by. It outlives an unreachable page, so that the decisions, and with
  /// them simulations, do not depend on the garbage collector.
  final class Usage {
    public boolean wasRead;

    /// Whether the present state does not need this copy of the page any more.
    public boolean isStale;
  }

  /// Of the page's present stay in the cache.
  Usage usage();

  /// Frees the memory of the page.
  void evict();
}
