package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.RangeResult;
import io.quorate.kv.SortOrder;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.util.AbstractList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes a range request in constant memory.
///
/// A read at the current revision only looks at the newest version of each key, stops at the limit
/// and counts in logarithmic time. A read at an earlier revision visits the versions of all keys in
/// the range. A small result refers to its versions; a large one is a [RangeCursor], of which only
/// the size is determined here. Values are read from the log when the result is used.
public final class RangeRead {
  /// A small result keeps at most so many leaves of the key tree in memory.
  static final int LEAVES_MAX = 64;

  private final KvOperation.Range request;
  private final ChangeLog.View log;
  private final long revision;
  private final boolean isCurrent;
  private final long limit;

  /// The versions of the result; null if they are too many.
  private @Nullable VersionBatch small;

  // Of the result.
  private int size;
  private long bytes;
  private int longest;
  private int longestKey;

  /// The keys in the range, and those of them that were found to pass the filters.
  private long count;

  private long admitted;
  private @Nullable Version lastAdmitted;

  private RangeRead(
      KvOperation.Range request, ChangeLog.View log, long revision, boolean isCurrent) {
    this.request = request;
    this.log = log;
    this.revision = revision;
    this.isCurrent = isCurrent;
    this.limit =
        request.limit() > 0 ? Math.min(request.limit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
  }

  /// A small result refers to `keys`, which must not change before it is used. A large one takes a
  /// view of them.
  ///
  /// @param current the revision of the newest version in `keys`
  /// @param compacted the revision of the last compaction
  public static RangeResult range(
      KeyMap keys, ChangeLog.View log, long current, long compacted, KvOperation.Range request) {
    return range(keys, log, current, compacted, request, LEAVES_MAX);
  }

  /// @param leavesMax that a small result may keep in memory; with 0, only an empty one is small
  static RangeResult range(
      KeyMap keys,
      ChangeLog.View log,
      long current,
      long compacted,
      KvOperation.Range request,
      int leavesMax) {
    if (request.revision() > current) {
      return KvError.FUTURE_REVISION;
    }
    long revision = request.revision() <= 0 ? current : request.revision();
    if (revision < compacted) {
      return KvError.COMPACTED;
    }
    RangeRead read = new RangeRead(request, log, revision, revision == current);
    return KeyRange.isSingle(request.rangeEnd()) && leavesMax > 0
        ? read.single(keys.get(request.key()), current)
        : read.range(keys, current, leavesMax);
  }

  /// Reads one key at the current revision.
  ///
  /// @param newest null if the key has no version
  public static KvResponse.Range ofKey(
      @Nullable Version newest, ChangeLog.View log, long current, KvOperation.Range request) {
    return new RangeRead(request, log, current, true).single(newest, current);
  }

  private KvResponse.Range single(@Nullable Version newest, long current) {
    Version version = newest == null ? null : newest.visibleAt(revision);
    if (version == null) {
      return new KvResponse.Range(current, List.of(), false, 0);
    }
    if (request.hasRevisionFilters() && !version.isNewest() && !request.countOnly()) {
      return new KvResponse.Range(current, new FilteredVersion(version, log, request), false, 1);
    }
    if (request.countOnly()
        || (request.hasRevisionFilters() && !request.admits(KeysOnly.of(version)))) {
      return new KvResponse.Range(current, List.of(), false, 1);
    }
    return new KvResponse.Range(current, keyValues(List.of(version)), false, 1);
  }

  private KvResponse.Range range(KeyMap keys, long current, int leavesMax) {
    Bytes end =
        KeyRange.isSingle(request.rangeEnd())
            ? KeyMap.successor(request.key())
            : KeyRange.end(request.rangeEnd());
    RangeScan scan = new RangeScan(keys, log, request, request.key(), end, revision, isCurrent);
    small = new VersionBatch(leavesMax);
    if (isCurrent) {
      count = keys.count(request.key(), end);
    }
    if (!isCurrent || (count > 0 && !request.countOnly())) {
      measure(scan);
    }
    boolean more = admitted > limit;
    RangeScan candidates = scan.needsSorting() ? sort(scan, leavesMax) : scan;
    List<KeyValue> kvs =
        small == null
            ? new RangeCursor(candidates.immutable(), size, more, bytes, longest, longestKey)
            : keyValues(small.versions());
    return new KvResponse.Range(current, kvs, more, count);
  }

  /// Adds the first versions of the scan to the result. At an earlier revision it also counts every
  /// key, even beyond the limit.
  private void measure(RangeScan scan) {
    long admittedMax =
        request.countOnly() ? 0 : scan.needsSorting() ? fetchMax(request) : limit + 1;
    scan.visitVisible(version -> {
      if (admitted < admittedMax && scan.admits(version)) {
        lastAdmitted = version;
        if (admitted++ < limit) {
          add(version, scan);
        }
      }
      if (!isCurrent) {
        count++;
      }
      return !isCurrent || admitted < admittedMax;
    });
  }

  private void add(Version version, RangeScan scan) {
    int length = scan.length(version);
    addLength(length, version.keyLength());
    if (small != null && !small.tryAdd(version, length)) {
      small = null;
    }
  }

  private void addLength(int length, int keyLength) {
    longestKey = Math.max(longestKey, keyLength);
    size++;
    bytes += length;
    longest = Math.max(longest, length);
  }

  /// Replaces the result by the first versions in the order of the sort target, unless it is a
  /// cursor with the same versions anyway. Returns the scan of the versions that are sorted.
  private RangeScan sort(RangeScan scan, int leavesMax) {
    if (lastAdmitted == null) {
      return scan;
    }
    RangeScan candidates = scan.upTo(lastAdmitted.key());
    if (small == null && admitted == size) {
      return candidates;
    }
    int wanted = size;
    SortedScan sorted = new SortedScan(candidates, wanted);
    small = new VersionBatch(leavesMax);
    size = 0;
    bytes = 0;
    longest = 0;
    while (size < wanted) {
      SortEntry entry = sorted.next();
      if (small == null) {
        addLength(scan.length(entry), entry.head().key().length());
      } else {
        add(scan.find(entry.head().key()), scan);
      }
    }
    return candidates;
  }

  private List<KeyValue> keyValues(List<Version> found) {
    return request.keysOnly() ? new KeysOnly(found, log) : new StoredKeyValues(found, log);
  }

  /// The number of keys, in key order, that are enough: one more than the limit, unless filters or
  /// a sort order apply before the limit.
  ///
  /// As in etcd, a sort target without an order does not count as sorting here, although it sorts:
  /// such a request gets the first keys by key, sorted by the target.
  public static long fetchMax(KvOperation.Range request) {
    boolean ordered = request.sortOrder() != SortOrder.NONE && !request.isInKeyOrder();
    boolean limited = request.limit() > 0 && request.limit() < Integer.MAX_VALUE;
    return limited && !ordered && !request.hasRevisionFilters()
        ? request.limit() + 1
        : Integer.MAX_VALUE;
  }

  /// An older version of a key if the revision filters admit it, and nothing otherwise. Only the
  /// log has the revisions of older versions, so this is found out on access.
  private static final class FilteredVersion extends AbstractList<KeyValue>
      implements LazyKeyValues {
    private final Version version;
    private final ChangeLog.View log;
    private final KvOperation.Range request;

    FilteredVersion(Version version, ChangeLog.View log, KvOperation.Range request) {
      this.version = version;
      this.log = log;
      this.request = request;
    }

    private List<KeyValue> read() {
      KeyValue kv = log.read(version);
      if (!request.admits(kv)) {
        return List.of();
      }
      return List.of(request.keysOnly() ? kv.withoutValue() : kv);
    }

    @Override
    public int size() {
      return read().size();
    }

    @Override
    public long bytes() {
      return LazyKeyValues.bytesOf(read());
    }

    @Override
    public KeyValue get(int index) {
      return read().get(index);
    }
  }
}
