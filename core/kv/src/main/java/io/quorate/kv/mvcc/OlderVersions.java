package io.quorate.kv.mvcc;

import static io.quorate.kv.mvcc.VersionRuns.VERSIONS_PER_PAGE;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The older versions that are still needed of the keys of a [Leaf]: for each key a list, the
/// oldest first. The older part of a long list is in [VersionRuns]; its newest version never is.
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

  /// What precedes each list; null if no key has any. Copies share the array until they change it.
  private VersionRuns @Nullable [] runs;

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
    OlderVersions copy = new OlderVersions(lists.clone(), counts.clone(), total);
    copy.runs = runs;
    return copy;
  }

  /// The number of versions of all keys, without those in runs.
  int total() {
    return total;
  }

  VersionRuns runs(int key) {
    return runs == null ? VersionRuns.NONE : runs[key];
  }

  boolean hasRuns() {
    return runMemory() > 0;
  }

  long runMemory() {
    long bytes = 0;
    for (int key = 0; runs != null && key < runs.length; key++) {
      bytes += runs[key].memory();
    }
    return bytes;
  }

  int count(int key) {
    return runs(key).count() + counts[key];
  }

  long revision(int key, int position) {
    int listed = position - runs(key).count();
    return listed < 0 ? runs(key).revision(position) : lists[key][2 * listed];
  }

  long place(int key, int position) {
    int listed = position - runs(key).count();
    return listed < 0 ? runs(key).place(position) : lists[key][2 * listed + 1];
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(int key, long revision) {
    int listed = newestUpTo(lists[key], counts[key], revision);
    return listed < 0 ? runs(key).newestUpTo(revision) : runs(key).count() + listed;
  }

  /// The runs in which [#newestUpTo(int, long)] searches.
  VersionRuns searchedRuns(int key, long revision) {
    return counts[key] > 0 && lists[key][0] <= revision ? VersionRuns.NONE : runs(key);
  }

  /// Searches among the first `count` versions of a list.
  static int newestUpTo(long[] list, int count, long revision) {
    int low = 0;
    int high = count;
    if (high > 0 && list[2 * (high - 1)] <= revision) {
      return high - 1; // what each put asks; a search would load more from memory
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (list[2 * middle] <= revision) {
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

  void setRuns(int key, VersionRuns next) {
    if (runs != null || !next.isEmpty()) {
      ownRuns()[key] = next;
    }
  }

  private VersionRuns[] ownRuns() {
    if (runs == null) {
      runs = new VersionRuns[Node.CAPACITY];
      Arrays.fill(runs, VersionRuns.NONE);
    } else {
      runs = runs.clone();
    }
    return runs;
  }

  /// Moves the full pages of a key's list into runs, except for the newest version.
  ///
  /// @param sibling any reference of the same tree
  void moveToRuns(int key, NodeRef sibling) {
    int moved = 0;
    for (; counts[key] - moved > VERSIONS_PER_PAGE; moved += VERSIONS_PER_PAGE) {
      long[] page = Arrays.copyOfRange(lists[key], 2 * moved, 2 * (moved + VERSIONS_PER_PAGE));
      setRuns(key, runs(key).with(page, sibling));
    }
    if (moved > 0) {
      set(key, Arrays.copyOfRange(lists[key], 2 * moved, 2 * counts[key]));
    }
  }

  /// Drops the oldest versions of a key.
  ///
  /// @return the total length of their keys and values
  long drop(int key, int count) {
    VersionRuns before = runs(key);
    long length = 0;
    if (!before.isEmpty()) {
      setRuns(key, before.without(count));
      length = before.length() - runs(key).length();
    }
    int listed = Math.max(0, count - before.count());
    for (int i = 0; i < listed; i++) {
      length += Leaf.length(lists[key][2 * i + 1]);
    }
    set(key, Arrays.copyOfRange(lists[key], 2 * listed, 2 * counts[key]));
    return length;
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
    if (runs != null) {
      VersionRuns[] own = ownRuns();
      System.arraycopy(own, key, own, key + 1, size - key);
      own[key] = VersionRuns.NONE;
    }
  }

  /// @param size the number of keys before
  void remove(int key, int size) {
    total -= counts[key];
    System.arraycopy(lists, key + 1, lists, key, size - key - 1);
    System.arraycopy(counts, key + 1, counts, key, size - key - 1);
    lists[size - 1] = NONE;
    counts[size - 1] = 0;
    if (runs != null) {
      VersionRuns[] own = ownRuns();
      System.arraycopy(own, key + 1, own, key, size - key - 1);
      own[size - 1] = VersionRuns.NONE;
    }
  }

  /// Gives a key the versions of one in another leaf.
  void set(int key, OlderVersions other, int otherKey) {
    set(key, other.lists[otherKey], other.counts[otherKey]);
    setRuns(key, other.runs(otherKey));
  }

  /// Drops the versions of the keys from this one on.
  void removeFrom(int key) {
    for (int i = key; i < Node.CAPACITY; i++) {
      set(i, NONE);
      setRuns(i, VersionRuns.NONE);
    }
  }
}
