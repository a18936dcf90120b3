package io.quorate.server.cluster.user;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A set of keys, stored as ranges that are sorted and neither overlap nor touch. So one search
/// tells whether it contains a range that several permissions cover together.
public final class KeySet {
  public static final KeySet EMPTY = new KeySet(List.of());

  /// Greater than all keys. The end of a range is exclusive, so an empty key never is one.
  private static final Bytes NO_END = Bytes.EMPTY;

  /// @param end exclusive
  private record Interval(Bytes start, Bytes end) {
    static Interval of(KeyRange range) {
      if (range.end().isEmpty()) {
        return new Interval(range.key(), new Encoder().raw(range.key()).u8(0).toBytes());
      }
      return new Interval(range.key(), range.hasNoEnd() ? NO_END : range.end());
    }

    /// Whether a key that is not before the start is in the interval, or directly after it.
    boolean reaches(Bytes key) {
      return end.equals(NO_END) || key.compareTo(end) <= 0;
    }

    boolean endsBefore(Interval other) {
      return !end.equals(NO_END) && (other.end.equals(NO_END) || end.compareTo(other.end) < 0);
    }
  }

  private final List<Interval> intervals;

  private KeySet(List<Interval> intervals) {
    this.intervals = intervals;
  }

  /// The keys that are in at least one of these ranges.
  public static KeySet of(List<KeyRange> ranges) {
    List<Interval> merged = new ArrayList<>();
    ranges.stream()
        .map(Interval::of)
        .sorted(Comparator.comparing(Interval::start))
        .forEach(next -> {
          Interval last = merged.isEmpty() ? null : merged.getLast();
          if (last == null || !last.reaches(next.start)) {
            merged.add(next);
          } else if (last.endsBefore(next)) {
            merged.set(merged.size() - 1, new Interval(last.start, next.end));
          }
        });
    return new KeySet(List.copyOf(merged));
  }

  /// Whether all keys of the range are in the set. An empty range counts as its first key.
  public boolean contains(KeyRange range) {
    int low = 0;
    int high = intervals.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (intervals.get(middle).start.compareTo(range.key()) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return false;
    }
    Interval found = intervals.get(low - 1);
    return found.end.equals(NO_END)
        || (range.key().compareTo(found.end) < 0
            && !range.hasNoEnd()
            && range.end().compareTo(found.end) <= 0);
  }
}
