package io.quorate.checker.order;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// How many operations of each [RegisterHistory.PendingGroup] have taken effect. Immutable. Groups
/// of which none has are left out, since most histories use few of their pending operations.
final class PendingCounts {
  static final PendingCounts NONE = new PendingCounts(new int[0], new int[0], 0);

  /// The numbers of the groups, ascending, and the count of each.
  private final int[] groups;

  private final int[] counts;

  /// The sum of all counts.
  final int total;

  private PendingCounts(int[] groups, int[] counts, int total) {
    this.groups = groups;
    this.counts = counts;
    this.total = total;
  }

  int count(int group) {
    int found = Arrays.binarySearch(groups, group);
    return found < 0 ? 0 : counts[found];
  }

  PendingCounts withOneMore(int group) {
    int found = Arrays.binarySearch(groups, group);
    if (found >= 0) {
      int[] more = counts.clone();
      more[found]++;
      return new PendingCounts(groups, more, total + 1);
    }
    int at = -found - 1;
    return new PendingCounts(inserted(groups, at, group), inserted(counts, at, 1), total + 1);
  }

  PendingCounts without(int group) {
    int found = Arrays.binarySearch(groups, group);
    return found < 0
        ? this
        : new PendingCounts(removed(groups, found), removed(counts, found), total - counts[found]);
  }

  private static int[] removed(int[] numbers, int at) {
    int[] shorter = Arrays.copyOf(numbers, numbers.length - 1);
    System.arraycopy(numbers, at + 1, shorter, at, shorter.length - at);
    return shorter;
  }

  private static int[] inserted(int[] numbers, int at, int number) {
    int[] longer = Arrays.copyOf(numbers, numbers.length + 1);
    System.arraycopy(numbers, at, longer, at + 1, numbers.length - at);
    longer[at] = number;
    return longer;
  }

  /// Whether no count is greater than that of the other.
  @SuppressWarnings("ReferenceEquality") // most configurations share theirs
  boolean isAtMost(PendingCounts other) {
    if (this == other || total == 0) {
      return true;
    }
    if (total > other.total) {
      return false;
    }
    for (int i = 0, j = 0; i < groups.length; i++) {
      while (j < other.groups.length && other.groups[j] < groups[i]) {
        j++;
      }
      boolean has = j < other.groups.length && other.groups[j] == groups[i];
      if (!has || counts[i] > other.counts[j]) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object == this
        || (object instanceof PendingCounts other
            && total == other.total
            && Arrays.equals(groups, other.groups)
            && Arrays.equals(counts, other.counts));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(groups) * 31 + Arrays.hashCode(counts);
  }
}
