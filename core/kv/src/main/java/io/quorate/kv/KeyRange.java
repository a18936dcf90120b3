package io.quorate.kv;

import io.quorate.bytes.Bytes;

/// Interprets etcd's pair of `key` and `range_end`.
public final class KeyRange {
  private static final Bytes FROM_KEY = Bytes.wrap(new byte[] {0});

  private KeyRange() {}

  /// Whether `rangeEnd` means the key alone.
  public static boolean isSingle(Bytes rangeEnd) {
    return rangeEnd.isEmpty();
  }

  /// The exclusive end of a range of several keys; empty if there is none.
  public static Bytes end(Bytes rangeEnd) {
    return rangeEnd.equals(FROM_KEY) ? Bytes.EMPTY : rangeEnd;
  }
}
