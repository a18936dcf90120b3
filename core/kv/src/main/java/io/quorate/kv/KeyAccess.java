package io.quorate.kv;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The keys that one operation reads or writes.
///
/// @param rangeEnd as in requests
/// @param writes whether the keys may be changed
public record KeyAccess(Bytes key, Bytes rangeEnd, boolean writes) {

  public static List<KeyAccess> of(TransactionPart part) {
    List<KeyAccess> accesses = new ArrayList<>();
    part.readSet().forEach(read -> accesses.add(new KeyAccess(read.key(), read.rangeEnd(), false)));
    part.writes().forEach(write -> add(write, accesses));
    return accesses;
  }

  /// A txn counts as accessing the keys of both branches: which one will run depends on keys that
  /// may be about to change.
  public static List<KeyAccess> of(KvOperation request) {
    List<KeyAccess> accesses = new ArrayList<>();
    add(request, accesses);
    return accesses;
  }

  private static void add(KvOperation request, List<KeyAccess> accesses) {
    switch (request) {
      case Command.Put put -> accesses.add(new KeyAccess(put.key(), Bytes.EMPTY, true));
      case Command.DeleteRange delete ->
          accesses.add(new KeyAccess(delete.key(), delete.rangeEnd(), true));
      case KvOperation.Range range when range.revision() > 0 -> {} // the past does not change
      case KvOperation.Range range ->
          accesses.add(new KeyAccess(range.key(), range.rangeEnd(), false));
      case Command.Txn txn -> {
        txn.compares()
            .forEach(
                compare -> accesses.add(new KeyAccess(compare.key(), compare.rangeEnd(), false)));
        txn.success().forEach(op -> add(op, accesses));
        txn.failure().forEach(op -> add(op, accesses));
      }
      case KvOperation.Empty _ -> {}
    }
  }

  public boolean isSingle() {
    return KeyRange.isSingle(rangeEnd);
  }

  /// Two reads never conflict.
  public boolean conflictsWith(KeyAccess other) {
    Bytes later = key.compareTo(other.key) > 0 ? key : other.key;
    return (writes || other.writes) && covers(later) && other.covers(later);
  }

  /// Whether `later` is in this range. It must not be less than the first key.
  private boolean covers(Bytes later) {
    if (isSingle()) {
      return later.equals(key);
    }
    Bytes end = KeyRange.end(rangeEnd);
    return end.isEmpty() || later.compareTo(end) < 0;
  }
}
