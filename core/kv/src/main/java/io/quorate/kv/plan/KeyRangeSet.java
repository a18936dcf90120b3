package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import java.util.Map;
import java.util.TreeMap;

/// A set of keys that consists of ranges. Adjacent ranges are merged, so that a lookup takes
/// logarithmic time.
final class KeyRangeSet {
  // The exclusive end of each range by its inclusive start.
  private final TreeMap<Bytes, Bytes> ranges = new TreeMap<>();

  /// Adds the keys from `start` to `end`, exclusive. Adds nothing if `end` is not greater.
  void add(Bytes start, Bytes end) {
    if (end.compareTo(start) <= 0) {
      return;
    }
    Bytes from = start;
    Bytes to = end;
    Map.Entry<Bytes, Bytes> before = ranges.floorEntry(start);
    if (before != null && before.getValue().compareTo(start) >= 0) {
      from = before.getKey();
      to = max(to, before.getValue());
    }
    Map<Bytes, Bytes> merged = ranges.subMap(from, true, to, true);
    for (Bytes otherEnd : merged.values()) {
      to = max(to, otherEnd);
    }
    merged.clear();
    ranges.put(from, to);
  }

  void addAll(KeyRangeSet other) {
    other.ranges.forEach(this::add);
  }

  boolean contains(Bytes key) {
    Map.Entry<Bytes, Bytes> before = ranges.floorEntry(key);
    return before != null && key.compareTo(before.getValue()) < 0;
  }

  private static Bytes max(Bytes a, Bytes b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
