package io.quorate.server.keyspace;

import io.quorate.server.cluster.Quota;
import io.quorate.store.PageCache;
import io.quorate.store.StoreOptions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The memory that the keys of all keyspaces take on this server, and its limit. The limit ensures
/// that the server can load the data again after a restart. As with a keyspace's quota, only client
/// requests are refused; entries of the log are always applied.
///
/// Thread-safe.
public final class StoreMemory {
  private final Quota limit;
  private final PageCache pages;
  private final StoreOptions files;
  private final AtomicLong inUse = new AtomicLong();
  private final AtomicLong views = new AtomicLong();

  public StoreMemory(Quota limit) {
    this(limit, PageCache.DEFAULT_BYTES, StoreOptions.DEFAULT);
  }

  /// @param pageBytes for values that are also in files
  public StoreMemory(Quota limit, long pageBytes, StoreOptions files) {
    this.limit = limit;
    this.files = files;
    this.pages = new PageCache(pageBytes);
  }

  PageCache pages() {
    return pages;
  }

  /// The sizes of each keyspace's files.
  StoreOptions files() {
    return files;
  }

  Quota limit() {
    return limit;
  }

  long inUse() {
    return inUse.get();
  }

  void add(long bytes) {
    inUse.addAndGet(bytes);
  }

  /// What views keep in memory in addition to the keys, because keys have changed since.
  long views() {
    return views.get();
  }

  void addViews(long bytes) {
    views.addAndGet(bytes);
  }

  /// How much the long reads of a keyspace may hold: what keys and other views leave of twice the
  /// limit for keys. The keys count with a quarter more, because nodes of a tree are rarely full.
  ///
  /// @param held what these reads hold now
  long readBytesMax(long held) {
    if (limit.equals(Quota.NONE)) {
      return Long.MAX_VALUE;
    }
    long keys = inUse.get() + inUse.get() / 4;
    return Math.max(limit.bytes() / 5, 2 * limit.bytes() - keys - (views.get() - held));
  }

  boolean allows(long growth) {
    return limit.allows(growth, inUse.get());
  }

  /// If requests of ordinary size are refused now, or will be soon: the reason and a remedy, for
  /// operators.
  Optional<String> shortage() {
    long used = inUse.get();
    return limit.isReached(used)
        ? Optional.of(
            "the keys of all keyspaces take %,d of at most %,d bytes, which depend on the heap;"
                    .formatted(used, limit.bytes())
                + " restart the server with a larger one: QUORATE_JAVA_OPTS=-Xmx...")
        : Optional.empty();
  }
}
