package io.quorate.store;

import io.quorate.kv.mvcc.Version;
import java.util.Comparator;

/// Identifies a change: its revision, and its position among the changes of that revision.
record ChangeId(long revision, int sub) implements Comparable<ChangeId> {
  private static final Comparator<ChangeId> ORDER =
      Comparator.comparingLong(ChangeId::revision).thenComparingInt(ChangeId::sub);

  /// After all others.
  static final ChangeId LAST = new ChangeId(Long.MAX_VALUE, 0);

  static ChangeId of(Version version) {
    return new ChangeId(version.revision(), version.sub());
  }

  @Override
  public int compareTo(ChangeId other) {
    return ORDER.compare(this, other);
  }
}
