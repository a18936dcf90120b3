package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.memory.Account;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The changes that were read from files, for all keyspaces of a node. It holds changes instead of
/// pages, because most of a page is obsolete when keys are often written. The entries are in a
/// [ByteRing], so the cache makes no garbage.
///
/// ```
/// entry = position of the previous entry in its bucket, log, revision, sub and length (a word
///         each), the change as in a page, from its flags on
/// ```
///
/// Readers take no lock. Any thread may add a page that it has read while there is room. Only the
/// node's thread evicts ([#trim]), so a value that a short command has found here stays until the
/// command has ended. It keeps an eighth of the cache free for the other threads.
///
/// The oldest entry is evicted, or moves to the end if it was read since (the "second chance"
/// algorithm). A cache that has room evicts only versions that a later one has replaced, and
/// entries that nobody has read while as many bytes were written as the cache holds. So a server
/// that is mostly written to gets its memory back.
final class ValueCache {
  private static final int LOG = Long.BYTES;
  private static final int REVISION = 2 * Long.BYTES;
  private static final int SUB_AND_LENGTH = 3 * Long.BYTES;
  private static final int HEAD_BYTES = 4 * Long.BYTES;

  /// There is a bucket for so many bytes of the cache, or up to twice as many.
  private static final int BYTES_PER_BUCKET = 256;

  /// The marks of replaced versions take memory even if nothing is read.
  private static final int REPLACED_MARKS_MAX = 1 << 20;

  /// So many bytes of entries are checked for replaced versions for each byte that is added.
  private static final int SWEEP_FACTOR = 2;

  /// Each reader gets its own copy of a change, which no account counts. Longer changes are read
  /// from their files when the account for responses has room.
  private static final int CHANGE_BYTES_MAX = 32 << 10;

  /// Limits the time that one [#trim] takes.
  private static final int MOVED_BYTES_MAX = 256 << 10;

  private final Account account;
  private final int bucketCount;
  private final long indexBytes;
  private final long ringBytes;
  private final ByteRing ring;
  private final ChangeMarks read;
  private final ChangeMarks replaced;
  private final AtomicLong logs = new AtomicLong();

  /// Held to change the cache. No thread waits for it.
  private final ReentrantLock lock = new ReentrantLock();

  /// The position of the newest entry in each bucket. Null until the first entry.
  private volatile @Nullable AtomicLongArray buckets;

  /// How many bytes of entries are due to be checked for replaced versions.
  private volatile long unswept;

  /// How many bytes of entries are due to be checked for reads. Writers may lose an increment.
  private volatile long unaged;

  /// @param account used by this cache alone
  ValueCache(Account account, long bytesMax) {
    this.account = account;
    this.bucketCount = Math.clamp(Long.highestOneBit(bytesMax / BYTES_PER_BUCKET), 1, 1 << 26);
    int readMarks = 2 * bucketCount;
    int replacedMarks = Math.min(4 * bucketCount, REPLACED_MARKS_MAX);
    this.indexBytes = (long) Long.BYTES * bucketCount + readMarks + replacedMarks;
    this.ringBytes = Math.max(0, bytesMax - indexBytes);
    this.ring = new ByteRing(ringBytes);
    this.read = new ChangeMarks(readMarks);
    this.replaced = new ChangeMarks(replacedMarks);
  }

  /// An empty part of the cache. The entries of a part that is not used any more are evicted like
  /// others.
  Part newPart() {
    return new Part(logs.incrementAndGet());
  }

  /// The cached changes of one log.
  final class Part {
    private final long log;

    private Part(long log) {
      this.log = log;
    }

    boolean contains(long revision, int sub) {
      return position(log, revision, sub) > 0;
    }

    /// Returns a copy of a change; null if it is not cached.
    @Nullable LoggedChange find(long revision, int sub) {
      long position = position(log, revision, sub);
      if (position == 0) {
        return null;
      }
      int length = (int) ring.word(position + SUB_AND_LENGTH);
      if (!ring.stillHas(position)) {
        return null;
      }
      Bytes body = ring.read(position + HEAD_BYTES, length);
      if (!ring.stillHas(position)) {
        return null;
      }
      read.add(hash(log, revision, sub));
      return Page.decode(body, revision, sub);
    }

    /// A change of this size was written to the log.
    void written(int bytes) {
      if (size() > ringBytes / 16) {
        unaged = Math.min(size(), unaged + HEAD_BYTES + bytes);
      }
    }

    /// A later version of its key has replaced this change.
    void markReplaced(long revision, int sub) {
      replaced.add(hash(log, revision, sub));
    }

    /// Adds the changes of a page that was read for one of them. Replaced versions are left out,
    /// unless the reader has asked for one: it reads the past, and probably needs its neighbours.
    void add(Page page, long revision, int sub) {
      if (account.room() <= 0 || !lock.tryLock()) {
        return;
      }
      try {
        boolean isPast = replaced.contains(hash(log, revision, sub));
        page.forEachBody((body, itsRevision, itsSub) -> {
          if ((isPast || !replaced.contains(hash(log, itsRevision, itsSub)))
              && !contains(itsRevision, itsSub)) {
            append(log, itsRevision, itsSub, body);
          }
        });
        charge();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Consecutive revisions have consecutive hashes, so that they do not collide.
  private static long hash(long log, long revision, int sub) {
    return revision + sub * 0x9e3779b97f4a7c15L + log * 0xc2b2ae3d27d4eb4fL;
  }

  private int bucket(long hash) {
    return (int) hash & (bucketCount - 1);
  }

  /// Returns the position of an entry; 0 if there is none. A bucket ends with its first entry that
  /// is not in the ring any more.
  private long position(long log, long revision, int sub) {
    AtomicLongArray newest = buckets;
    long position = newest == null ? 0 : newest.getAcquire(bucket(hash(log, revision, sub)));
    while (position >= ring.start()) {
      long previous = ring.word(position);
      boolean isFound =
          ring.word(position + REVISION) == revision
              && ring.word(position + LOG) == log
              && ring.word(position + SUB_AND_LENGTH) >>> Integer.SIZE == sub;
      if (!ring.stillHas(position)) {
        break;
      }
      if (isFound) {
        return position;
      }
      position = previous;
    }
    return 0;
  }

  // ---- with the lock

  private void append(long log, long revision, int sub, Bytes body) {
    long position = ring.end();
    int length = HEAD_BYTES + ByteRing.padded(body.length());
    if (length <= Math.min(CHANGE_BYTES_MAX, ringBytes / 4) && ring.tryExtend(length)) {
      ring.putWord(position + LOG, log);
      ring.putWord(position + REVISION, revision);
      ring.putWord(position + SUB_AND_LENGTH, (long) sub << Integer.SIZE | body.length());
      ring.put(position + HEAD_BYTES, body);
      link(position, hash(log, revision, sub));
      if (size() > ringBytes / 16) {
        unswept = Math.min(size(), unswept + (long) SWEEP_FACTOR * length);
      }
    }
  }

  /// Makes an entry visible to readers.
  private void link(long position, long hash) {
    AtomicLongArray newest = buckets;
    if (newest == null) {
      newest = new AtomicLongArray(bucketCount);
      buckets = newest;
    }
    ring.putWord(position, newest.getPlain(bucket(hash)));
    newest.setRelease(bucket(hash), position);
  }

  private void charge() {
    account.set(ring.memory() + (buckets == null ? 0 : indexBytes));
  }

  private long size() {
    return ring.end() - ring.start();
  }

  private boolean isNearlyFull() {
    return size() > ringBytes - ringBytes / 8;
  }

  private boolean isSweepDue() {
    return unswept > 0 || unaged > 0 || isNearlyFull();
  }

  /// Called on the node's thread.
  void trim() {
    if ((!isSweepDue() && account.room() >= 0) || !lock.tryLock()) {
      return;
    }
    try {
      long limit = ring.end() + MOVED_BYTES_MAX;
      while (size() > 0 && ring.end() < limit && isSweepDue()) {
        removeOldest(true);
      }
      if (ring.memory() > size() + ringBytes / 16) {
        ring.shrink();
        charge();
      }
      giveWay();
      charge();
    } finally {
      lock.unlock();
    }
  }

  private void giveWay() {
    while (account.room() < 0) {
      ring.shrink();
      charge();
      if (account.room() >= 0 || size() == 0) {
        return;
      }
      removeOldest(false);
    }
  }

  /// @param mayMove whether the entry moves to the end if it is worth keeping
  private void removeOldest(boolean mayMove) {
    long oldest = ring.start();
    long subAndLength = ring.word(oldest + SUB_AND_LENGTH);
    int sub = (int) (subAndLength >>> Integer.SIZE);
    int length = HEAD_BYTES + ByteRing.padded((int) subAndLength);
    long hash = hash(ring.word(oldest + LOG), ring.word(oldest + REVISION), sub);
    boolean hasRoom = unaged <= 0 && !isNearlyFull();
    boolean isKept = (hasRoom && !replaced.contains(hash)) || read.remove(hash);
    long position = ring.end();
    if (mayMove && isKept && ring.tryExtend(length)) {
      ring.copy(oldest, position, length);
      link(position, hash);
    }
    ring.remove(length);
    unswept = Math.clamp(unswept - length, 0, size());
    unaged = Math.clamp(unaged - length, 0, size());
  }
}
