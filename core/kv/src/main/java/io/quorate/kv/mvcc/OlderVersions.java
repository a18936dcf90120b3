package io.quorate.kv.mvcc;

import java.util.Arrays;

/// The older versions that are still needed of the keys of a [Leaf]: for each key a list, the
/// oldest first.
///
/// A copy shares the lists, but has its own counts. So a version is added in place, and views do
/// not see it. With room for three, the list of a key after its second, third and fourth put is:
///
/// ```
/// [v1, v2, v3], count 3
/// [v1, v2, ..], count 2      (still in an earlier view)
/// [v1, .., ..], count 1
/// ```
final class OlderVersions {
  private static final long[] NONE = {};

  // Two numbers for each version: its revision, and its place (`Leaf`). Beyond the count are those
  // of newer copies, or zeros.
  private final long[][] lists;
  private final int[] counts;
  private int total;

  OlderVersions() {
    this(new long[Node.CAPACITY][], new int[Node.CAPACITY], 0);
    Arrays.fill(lists, NONE);
  }

  private OlderVersions(long[][] lists, int[] counts, int total) {
    this.lists = lists;
    this.counts = counts;
    this.total = total;
  }

  OlderVersions copy() {
    return new OlderVersions(lists.clone(), counts.clone(), total);
  }

  /// The number of versions of all keys.
  int total() {
    return total;
  }

  int count(int key) {
    return counts[key];
  }

  long revision(int key, int position) {
    return lists[key][2 * position];
  }

  long place(int key, int position) {
    return lists[key][2 * position + 1];
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(int key, long revision) {
    int low = 0;
    int high = counts[key];
    if (high > 0 && revision(key, high - 1) <= revision) {
      return high - 1; // what each put asks; a search would load more from memory
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (revision(key, middle) <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  // ---- the versions of a key

  /// Adds a version that is newer than all others of its key.
  void add(int key, long revision, long place) {
    long[] list = lists[key];
    int at = 2 * counts[key];
    if (at == list.length || list[at] != 0) {
      list = Arrays.copyOf(list, at + 2 + at / 2 / 2 * 2);
      lists[key] = list;
    }
    list[at] = revision;
    list[at + 1] = place;
    counts[key]++;
    total++;
  }

  /// @param list revision and place of each version, the oldest first
  void set(int key, long[] list) {
    set(key, list, list.length / 2);
  }

  private void set(int key, long[] list, int count) {
    lists[key] = count == 0 ? NONE : list;
    total += count - counts[key];
    counts[key] = count;
  }

  /// Drops the oldest versions of a key.
  void drop(int key, int count) {
    set(key, Arrays.copyOfRange(lists[key], 2 * count, 2 * counts[key]));
  }

  // ---- the keys

  /// Makes room for a key without older versions.
  ///
  /// @param size the number of keys before
  void insert(int key, int size) {
    System.arraycopy(lists, key, lists, key + 1, size - key);
    System.arraycopy(counts, key, counts, key + 1, size - key);
    lists[key] = NONE;
    counts[key] = 0;
  }

  /// @param size the number of keys before
  void remove(int key, int size) {
    total -= counts[key];
    System.arraycopy(lists, key + 1, lists, key, size - key - 1);
    System.arraycopy(counts, key + 1, counts, key, size - key - 1);
    lists[size - 1] = NONE;
    counts[size - 1] = 0;
  }

  /// Gives a key the versions of one in another leaf.
  void set(int key, OlderVersions other, int otherKey) {
    set(key, other.lists[otherKey], other.counts[otherKey]);
  }

  /// Drops the versions of the keys from this one on.
  void removeFrom(int key) {
    for (int i = key; i < Node.CAPACITY; i++) {
      set(i, NONE);
    }
  }
}
