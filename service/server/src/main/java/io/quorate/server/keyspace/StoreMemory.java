package io.quorate.server.keyspace;

import static java.util.Objects.requireNonNull;

import io.quorate.server.cluster.Quota;
import io.quorate.store.PageCache;
import io.quorate.store.StoreOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The memory that all keyspaces take on this server apart from caches, and its limit. The limit
/// ensures that the server can load the data again after a restart. As with a keyspace's quota,
/// only client requests are refused; entries of the log are always applied.
///
/// Thread-safe.
public final class StoreMemory {
  /// Each keyspace gathers changes until a write is worth it. Together they may keep this much.
  private static final long UNWRITTEN_BYTES_MAX = 8 << 20;

  private final Quota limit;
  private final PageCache pages;
  private final StoreOptions files;
  private final AtomicLong inUse = new AtomicLong();
  private final AtomicLong changed = new AtomicLong();

  /// The changes that keyspaces have gathered, and their sum. Owned by the node's thread.
  private final Map<LocalKeys, Long> unwritten = new LinkedHashMap<>();

  private long unwrittenBytes;

  public StoreMemory(Quota limit) {
    this(limit, PageCache.DEFAULT_BYTES, StoreOptions.DEFAULT);
  }

  /// @param pageBytes for values that are also in files. Keys get up to three times as much
  public StoreMemory(Quota limit, long pageBytes, StoreOptions files) {
    this.limit = limit;
    this.files = files;
    this.pages = new PageCache(pageBytes, Math.min(3 * pageBytes, limit.bytes() / 5));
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

  /// A keyspace has gathered so much. If all together have too much, those with most write theirs,
  /// also idle ones. Called on the node's thread.
  void unwritten(LocalKeys keys, long bytes) {
    long counted = Math.min(bytes, files.writeBytes()); // it writes more than that anyway
    Long before = counted == 0 ? unwritten.remove(keys) : unwritten.put(keys, counted);
    unwrittenBytes += counted - (before == null ? 0 : before);
    if (unwrittenBytes <= UNWRITTEN_BYTES_MAX) {
      return;
    }
    List<LocalKeys> largestFirst = new ArrayList<>(unwritten.keySet());
    largestFirst.sort(
        Comparator.comparingLong((LocalKeys each) -> unwritten.getOrDefault(each, 0L)).reversed());
    for (LocalKeys each : largestFirst) {
      if (unwrittenBytes > UNWRITTEN_BYTES_MAX / 2) {
        unwrittenBytes -= requireNonNull(unwritten.remove(each));
        each.flushSoon();
      }
    }
  }

  /// So much more of [#inUse] is freed by the next snapshots.
  void addChanged(long bytes) {
    changed.addAndGet(bytes);
  }

  /// Whether only changed keys prevent this growth, so that there is room after the next snapshots.
  boolean awaitsSnapshot(long growth) {
    return !allows(growth)
        && isWorthWaitingFor(changed.get())
        && limit.allows(growth, inUse.get() - changed.get());
  }

  /// Whether writes wait for a snapshot that frees so much. A small rest is not worth one.
  boolean isWorthWaitingFor(long bytes) {
    return bytes > limit.bytes() / 8;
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
