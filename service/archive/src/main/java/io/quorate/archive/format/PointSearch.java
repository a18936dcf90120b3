package io.quorate.archive.format;

import io.quorate.archive.store.ArchiveException;
import java.io.IOException;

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
}
