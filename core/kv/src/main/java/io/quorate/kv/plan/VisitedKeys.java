package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KvOperation;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.range.RangeRead;

/// About how many keys a command visits. Takes logarithmic time for each range, and next to none
/// for single keys.
public final class VisitedKeys {
  private final KeyMap keys;

  public VisitedKeys(KeyMap keys) {
    this.keys = keys;
  }

  /// Both branches of a txn count: which one will run is not known yet.
  public long of(KvOperation request) {
    return switch (request) {
      case Command.Put _ -> 1;
      case Command.DeleteRange delete -> in(delete.key(), delete.rangeEnd());
      case KvOperation.Range range -> of(range);
      case Command.Txn txn -> {
        long count = 0;
        for (int i = 0; i < txn.compares().size(); i++) {
          Compare compare = txn.compares().get(i);
          count += in(compare.key(), compare.rangeEnd());
        }
        for (KvOperation op : txn.success()) {
          count += of(op);
        }
        for (KvOperation op : txn.failure()) {
          count += of(op);
        }
        yield count;
      }
      case KvOperation.Empty _ -> 0;
    };
  }

  /// Only a read of the present stops at its limit, and counts without a visit.
  private long of(KvOperation.Range range) {
    if (range.revision() > 0) {
      return in(range.key(), range.rangeEnd());
    }
    return range.countOnly()
        ? 1
        : Math.min(in(range.key(), range.rangeEnd()), RangeRead.fetchMax(range));
  }

  public long of(TransactionPart part) {
    long count = 0;
    for (ReadSetEntry read : part.readSet()) {
      count += in(read.key(), read.rangeEnd());
    }
    for (KvOperation.Write write : part.writes()) {
      count += of(write);
    }
    return count;
  }

  private long in(Bytes key, Bytes rangeEnd) {
    return KeyRange.isSingle(rangeEnd) ? 1 : keys.count(key, KeyRange.end(rangeEnd));
  }
}
