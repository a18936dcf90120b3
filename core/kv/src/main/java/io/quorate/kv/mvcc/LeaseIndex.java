package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a lease: a second paged tree, whose keys are the id of a lease followed by a
/// key. The [KeyTree] that owns it keeps it up to date.
///
/// Snapshots of cluster version 0.4 do not name this tree. After a start from one, the index is
/// incomplete until [#complete] has built it; reads search the keys instead.
///
/// Invariant: a complete index has exactly the living keys that have a lease.
public final class LeaseIndex {
  private final KeyTree keys;
  private final KeyTree entries;
  private boolean isComplete;

  LeaseIndex(KeyTree keys, KeyTree entries, boolean isComplete) {
    this.keys = keys;
    this.entries = entries;
    this.isComplete = isComplete;
    entries.beforeHugeKey(keys::awaitTurn);
  }

  KeyTree entries() {
    return entries;
  }

  boolean isComplete() {
    return isComplete;
  }

  /// Builds an incomplete index. The keys must not change meanwhile.
  ///
  /// @param afterEach may write changed pages
  public void complete(Runnable afterEach) {
    if (!isComplete) {
      keys.view()
          .visitLeased(
              Bytes.EMPTY,
              version -> {
                keys.beforeCopyOfKey(version.keyLength());
                entries.add(entry(version.lease(), version.key()));
                afterEach.run();
                return true;
              });
      isComplete = true;
    }
  }

  /// A key has another lease. The new entry is added first: a removal may give its place to a page
  /// that is not in memory.
  ///
  /// @param before 0 for none, as in `after`
  void move(Bytes key, long before, long after) {
    if (isComplete && after != 0) {
      entries.add(entry(after, key));
    }
    if (isComplete && before != 0) {
      entries.remove(entry(before, key));
    }
  }

  // ---- reading

  /// Returns the first key of a lease after `previous`; null if there is none.
  ///
  /// @param previous empty for the first key
  public @Nullable Bytes next(long lease, Bytes previous) {
    return next(isComplete ? entries : keys, isComplete, lease, previous);
  }

  /// The present keys of a lease, in order. Any thread may iterate over them at any later time, and
  /// may have to wait for a disk.
  public Iterable<Bytes> keysOf(long lease) {
    boolean isIndex = isComplete;
    KeyMap view = (isIndex ? entries : keys).view();
    return () ->
        new Iterator<>() {
          private @Nullable Bytes next = LeaseIndex.next(view, isIndex, lease, Bytes.EMPTY);

          @Override
          public boolean hasNext() {
            return next != null;
          }

          @Override
          public Bytes next() {
            Bytes key = next;
            if (key == null) {
              throw new NoSuchElementException();
            }
            next = LeaseIndex.next(view, isIndex, lease, key);
            return key;
          }
        };
  }

  private static @Nullable Bytes next(KeyMap map, boolean isIndex, long lease, Bytes previous) {
    Bytes from = KeyMap.successor(previous);
    if (isIndex) {
      Bytes entry = map.firstLiving(entry(lease, from), end(lease));
      return entry == null ? null : entry.slice(Long.BYTES, entry.length() - Long.BYTES);
    }
    @Nullable Bytes[] found = {null};
    map.visitLeased(
        from,
        version -> {
          found[0] = version.lease() == lease ? version.key() : null;
          return found[0] == null;
        });
    return found[0];
  }

  /// The number of keys of a lease in a complete index.
  public long count(long lease) {
    return entries.count(entry(lease, Bytes.EMPTY), end(lease));
  }

  /// The number of keys that have a lease.
  public long count() {
    if (isComplete) {
      return entries.count(Bytes.EMPTY, Bytes.EMPTY);
    }
    long[] count = {0};
    keys.visitLeased(Bytes.EMPTY, _ -> ++count[0] > 0);
    return count[0];
  }

  /// Visits the leases that have keys in a complete index.
  public void forEachLease(LongConsumer visitor) {
    Bytes entry = entries.firstLiving(Bytes.EMPTY, Bytes.EMPTY);
    while (entry != null) {
      long lease = entry.word(0);
      visitor.accept(lease);
      entry = end(lease).isEmpty() ? null : entries.firstLiving(end(lease), Bytes.EMPTY);
    }
  }

  /// Whether a key can get or lose this lease without a file.
  public boolean isInMemory(long lease, Bytes key) {
    return lease == 0 || entries.isInMemory(entry(lease, key));
  }

  /// Whether the keys of a lease can be listed without a file, from at most so many nodes.
  public boolean isInMemory(long lease, int nodesMax) {
    return isComplete && entries.isInMemory(entry(lease, Bytes.EMPTY), end(lease), nodesMax);
  }

  private static Bytes entry(long lease, Bytes key) {
    byte[] entry = ByteBuffer.allocate(Long.BYTES + key.length()).putLong(lease).array();
    key.copyRange(0, key.length(), entry, Long.BYTES);
    return Bytes.wrap(entry);
  }

  /// The end of the entries of a lease. The id -1 has the highest bytes.
  private static Bytes end(long lease) {
    return lease == -1 ? Bytes.EMPTY : entry(lease + 1, Bytes.EMPTY);
  }
}
