package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvOperation;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.util.Objects;
import java.util.function.Predicate;

/// The versions that a range request selects, before its limit and its sort target apply.
///
/// @param from the first key
/// @param end the key after the last one; empty if the range has no end
/// @param revision that is read
/// @param isCurrent whether no version in `keys` is newer than `revision`
record RangeScan(
    KeyMap keys,
    ChangeLog.View log,
    KvOperation.Range request,
    Bytes from,
    Bytes end,
    long revision,
    boolean isCurrent) {
  /// The same scan, which later changes of the keys do not affect.
  RangeScan immutable() {
    return new RangeScan(keys.view(), log, request, from, end, revision, isCurrent);
  }

  /// The part of this scan up to a key, inclusive, in ascending order.
  RangeScan upTo(Bytes key) {
    return new RangeScan(keys, log, request, from, KeyMap.successor(key), revision, isCurrent);
  }

  /// The part of this scan that it visits after a key.
  RangeScan after(Bytes key) {
    return isBackwards()
        ? new RangeScan(keys, log, request, from, key, revision, isCurrent)
        : new RangeScan(keys, log, request, KeyMap.successor(key), end, revision, isCurrent);
  }

  /// Whether the request wants another order than that of the scan.
  boolean needsSorting() {
    return request.sortTarget() != SortTarget.KEY;
  }

  private boolean isBackwards() {
    return !needsSorting() && request.sortOrder() == SortOrder.DESCEND;
  }

  /// Visits the versions that a reader at the revision sees, also those that the filters exclude,
  /// until `visitor` returns false.
  void visitVisible(Predicate<Version> visitor) {
    Predicate<Version> ifVisible =
        newest -> {
          Version version = newest.visibleAt(revision);
          return version == null || visitor.test(version);
        };
    if (isBackwards()) {
      keys.visitBackwards(from, end, isCurrent, ifVisible);
    } else if (isCurrent) {
      keys.visitLiving(from, end, visitor);
    } else {
      keys.visit(from, end, ifVisible);
    }
  }

  /// Visits the versions that the filters admit, until `visitor` returns false.
  void visit(Predicate<Version> visitor) {
    visitVisible(version -> !admits(version) || visitor.test(version));
  }

  boolean admits(Version version) {
    return !request.hasRevisionFilters() || request.admits(KeysOnly.of(version, log));
  }

  /// The version of a key that this scan has visited.
  Version find(Bytes key) {
    return Objects.requireNonNull(Objects.requireNonNull(keys.get(key)).visibleAt(revision));
  }

  /// The length of the key and the value that the result has of a version.
  int length(Version version) {
    return request.keysOnly() ? version.keyLength() : version.length();
  }

  /// As [#length(Version)].
  int length(SortEntry entry) {
    return entry.head().key().length() + (request.keysOnly() ? 0 : entry.valueLength());
  }
}
