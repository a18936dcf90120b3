package io.quorate.kv;

import io.quorate.bytes.Bytes;

/// One operation of a txn's branch.
public sealed interface KvOperation
    permits KvOperation.Range, KvOperation.Write, KvOperation.Empty, Command.Txn {

  /// An operation that writes explicitly named keys.
  sealed interface Write extends KvOperation permits Command.Put, Command.DeleteRange {
    /// The key, or the first one of a range.
    Bytes key();
  }

  /// Reads the keys of a range.
  ///
  /// @param rangeEnd empty: the key alone; a single zero byte: all keys from `key` on; otherwise
  ///   the exclusive end
  /// @param limit how many keys at most, after filters and sorting; zero or less means all
  /// @param revision the revision to read at; zero or less means the current one
  /// @param serializable whether a member may answer from its own state without asking the others;
  ///   the store itself does not look at it
  /// @param keysOnly whether values are left out
  /// @param countOnly whether only the count is wanted
  /// @param minModRevision leaves out keys modified earlier; 0 leaves out none, as in the next
  ///   three
  record Range(
      Bytes key,
      Bytes rangeEnd,
      long limit,
      long revision,
      SortOrder sortOrder,
      SortTarget sortTarget,
      boolean serializable,
      boolean keysOnly,
      boolean countOnly,
      long minModRevision,
      long maxModRevision,
      long minCreateRevision,
      long maxCreateRevision)
      implements KvOperation {

    /// The current version of one key.
    public Range(Bytes key) {
      this(key, Bytes.EMPTY);
    }

    /// The current versions of a range of keys.
    public Range(Bytes key, Bytes rangeEnd) {
      this(key, rangeEnd, 0, 0);
    }

    /// The versions that a range of keys had at `revision`.
    public Range(Bytes key, Bytes rangeEnd, long limit, long revision) {
      this(
          key,
          rangeEnd,
          limit,
          revision,
          SortOrder.NONE,
          SortTarget.KEY,
          false,
          false,
          false,
          0,
          0,
          0,
          0);
    }

    /// Whether the answer is sorted by key in ascending order.
    public boolean isInKeyOrder() {
      return sortTarget == SortTarget.KEY
          && (sortOrder == SortOrder.NONE || sortOrder == SortOrder.ASCEND);
    }

    public boolean hasRevisionFilters() {
      return (minModRevision | maxModRevision | minCreateRevision | maxCreateRevision) != 0;
    }

    /// Whether a version passes the filters.
    public boolean admits(KeyValue kv) {
      return isWithin(kv.modRevision(), minModRevision, maxModRevision)
          && isWithin(kv.createRevision(), minCreateRevision, maxCreateRevision);
    }

    private static boolean isWithin(long revision, long min, long max) {
      return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }
  }

  /// An operation without content. `RequestCheck` refuses it, as etcd does.
  enum Empty implements KvOperation {
    EMPTY
  }
}
