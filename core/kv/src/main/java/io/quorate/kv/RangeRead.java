package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Executes a range request.
///
/// A read at the current revision only looks at the newest version of each key, stops at the limit
/// and counts in logarithmic time. A read at an earlier revision visits the versions of all keys in
/// the range. Values are read from the log when the answer is built.
final class RangeRead {
  private final KvOperation.Range request;
  private final ChangeLog.View log;
  private final long revision;
  private final boolean isCurrent;
  private final long fetchMax;
  private final List<Version> fetched = new ArrayList<>();
  private long count;

  private RangeRead(
      KvOperation.Range request, ChangeLog.View log, long revision, boolean isCurrent) {
    this.request = request;
    this.log = log;
    this.revision = revision;
    this.isCurrent = isCurrent;
    this.fetchMax = fetchMax(request);
  }

  /// The answer refers to `keys`, which must not change before it is used.
  ///
  /// @param current the revision of the newest version in `keys`
  /// @param compacted the revision of the last compaction
  static RangeResult range(
      KeyMap keys, ChangeLog.View log, long current, long compacted, KvOperation.Range request) {
    if (request.revision() > current) {
      return KvError.FUTURE_REVISION;
    }
    long revision = request.revision() <= 0 ? current : request.revision();
    if (revision < compacted) {
      return KvError.COMPACTED;
    }
    RangeRead read = new RangeRead(request, log, revision, revision == current);
    return KeyRange.isSingle(request.rangeEnd())
        ? read.single(keys, current)
        : read.range(keys, current);
  }

  private KvResponse.Range single(KeyMap keys, long current) {
    Version newest = keys.get(request.key());
    Version version = newest == null ? null : newest.visibleAt(revision);
    if (version == null) {
      return new KvResponse.Range(current, List.of(), false, 0);
    }
    if (request.hasRevisionFilters() && !version.isNewest() && !request.countOnly()) {
      return new KvResponse.Range(current, new FilteredVersion(version, log, request), false, 1);
    }
    if (request.countOnly() || !isAdmitted(version)) {
      return new KvResponse.Range(current, List.of(), false, 1);
    }
    return new KvResponse.Range(current, keyValues(List.of(version)), false, 1);
  }

  private KvResponse.Range range(KeyMap keys, long current) {
    Bytes end = KeyRange.end(request.rangeEnd());
    if (isCurrent) {
      count = keys.count(request.key(), end);
    }
    if (!isCurrent) {
      keys.visit(request.key(), end, this::addOld);
    } else if (count > 0 && !request.countOnly()) {
      keys.visitLiving(request.key(), end, this::add);
    }
    if (request.countOnly()) {
      return new KvResponse.Range(current, List.of(), false, count);
    }
    List<Version> sorted = sorted();
    boolean more = request.limit() > 0 && sorted.size() > request.limit();
    List<Version> found = more ? sorted.subList(0, (int) request.limit()) : sorted;
    return new KvResponse.Range(current, keyValues(found), more, count);
  }

  private List<KeyValue> keyValues(List<Version> found) {
    return request.keysOnly() ? new KeysOnly(found, log) : new StoredKeyValues(found, log);
  }

  /// Counts every key, even beyond the limit.
  private boolean addOld(Version newest) {
    Version version = newest.visibleAt(revision);
    if (version != null) {
      count++;
      add(version);
    }
    return true;
  }

  /// Returns whether more keys are needed.
  private boolean add(Version version) {
    if (!request.countOnly() && fetched.size() < fetchMax && isAdmitted(version)) {
      fetched.add(version);
    }
    return fetched.size() < fetchMax;
  }

  private boolean isAdmitted(Version version) {
    return !request.hasRevisionFilters() || request.admits(KeysOnly.of(version, log));
  }

  /// The number of keys, in key order, that are enough: one more than the limit, unless filters or
  /// a sort order apply before the limit.
  ///
  /// As in etcd, a sort target without an order does not count as sorting here, although it sorts:
  /// such a request gets the first keys by key, sorted by the target.
  static long fetchMax(KvOperation.Range request) {
    boolean ordered = request.sortOrder() != SortOrder.NONE && !request.isInKeyOrder();
    boolean limited = request.limit() > 0 && request.limit() < Integer.MAX_VALUE;
    return limited && !ordered && !request.hasRevisionFilters()
        ? request.limit() + 1
        : Integer.MAX_VALUE;
  }

  private List<Version> sorted() {
    boolean descend = request.sortOrder() == SortOrder.DESCEND;
    if (request.sortTarget() == SortTarget.KEY) {
      return descend ? fetched.reversed() : fetched;
    }
    if (request.sortTarget() == SortTarget.VALUE) {
      return SortedByValue.sort(fetched, log, descend);
    }
    List<Sortable> sortable = new ArrayList<>(fetched.size());
    fetched.forEach(version -> sortable.add(new Sortable(version, KeysOnly.of(version, log))));
    Comparator<Sortable> ascending =
        Comparator.comparing(Sortable::kv, request.sortTarget().ascending());
    sortable.sort(descend ? Collections.reverseOrder(ascending) : ascending);
    return sortable.stream().map(Sortable::version).toList();
  }

  /// An older version of a key if the revision filters admit it, and nothing otherwise. Only the
  /// log has the revisions of older versions, so this is found out on access.
  static final class FilteredVersion extends AbstractList<KeyValue> {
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
    public KeyValue get(int index) {
      return read().get(index);
    }
  }

  private record Sortable(Version version, KeyValue kv) {}
}
