package io.quorate.archive.format;

import io.quorate.archive.store.ArchiveException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;

/// A binary search over the numbers of points. It steps over damaged points that cannot be the
/// result.
public final class PointSearch {
  /// After so many damaged points in a row, the search gives up.
  private static final int DAMAGED_MAX = 16;

  /// Holds for the points up to some number, and for no later one.
  public interface Condition {
    boolean holdsAt(long point) throws IOException;
  }

  private PointSearch() {}

  /// The last point up to `last` at which the condition holds, or `first` if it is none after that.
  public static long last(long first, long last, Condition condition) throws IOException {
    long low = first;
    long high = last;
    while (low < high) {
      long middle = low + (high - low + 1) / 2;
      ArchiveException damage = null;
      for (int attempt = 0; ; attempt++) {
        long probe = low + 1 + (middle - low - 1 + attempt) % (high - low);
        try {
          if (condition.holdsAt(probe)) {
            low = probe;
          } else {
            high = probe - 1;
          }
          break;
        } catch (ArchiveException e) {
          damage = damage == null ? e : damage;
          if (attempt + 1 == Math.min(DAMAGED_MAX, high - low)) {
            throw damage;
          }
        }
      }
    }
    return low;
  }

  /// The last of some points that can be read, and at which the condition holds.
  public static OptionalLong lastIntact(NavigableSet<Long> points, Condition condition)
      throws IOException {
    List<Long> left = new ArrayList<>(points);
    OptionalLong found = OptionalLong.empty();
    while (!left.isEmpty()) {
      int middle = left.size() / 2;
      try {
        if (condition.holdsAt(left.get(middle))) {
          found = OptionalLong.of(left.get(middle));
          left = left.subList(middle + 1, left.size());
        } else {
          left = left.subList(0, middle);
        }
      } catch (ArchiveException _) {
        left.remove(middle);
      }
    }
    return found;
  }
}
