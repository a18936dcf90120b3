package io.quorate.kv.mvcc;

import static io.quorate.kv.mvcc.VersionRuns.VERSIONS_PER_PAGE;

import io.quorate.bytes.Encoder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The older versions that are still needed of the keys of a [Leaf]: for each key a list, the
/// oldest first. The older part of a long list is in [VersionRuns]; its newest version never is.
///
/// Most lists are short and [packed][PackedVersions]. Each of the others has an array of its own. A
/// copy shares these arrays, but has its own counts. So a version is added in place, and views do
/// not see it. With room for three, the list of a key after its second, third and fourth put is:
///
/// ```
/// [v1, v2, v3], count 3
/// [v1, v2, ..], count 2      (still in an earlier view)
/// [v1, .., ..], count 1
/// ```
final class OlderVersions {
  private static final long[] NONE = {};

  private static final long[][] NO_LISTS = {};
  private static final int[] NO_COUNTS = {};

  private final PackedVersions packed;

  // The lists that are not packed; both arrays are empty until a key has one. Two numbers for each
  // version: its revision, and its place (`Leaf`). Beyond the count are those of newer copies, or
  // zeros.
  private long[][] lists = NO_LISTS;
  private int[] counts = NO_COUNTS;
  private int total;

  /// What precedes each list; null if no key has any. Copies share the array until they change it.
  private VersionRuns @Nullable [] runs;

  OlderVersions() {
    this(new PackedVersions(), 0);
  }

  private OlderVersions(PackedVersions packed, int total) {
    this.packed = packed;
    this.total = total;
  }

  OlderVersions copy() {
    OlderVersions copy = new OlderVersions(packed.copy(), total);
    if (hasArrays()) {
      copy.lists = lists.clone();
      copy.counts = counts.clone();
    }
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

  long memory() {
    int unpacked = 0;
    for (int count : counts) {
      unpacked += count;
    }
    return (long) PackedVersions.VERSION_MEMORY * (total - unpacked)
        + (long) KeyTree.OLDER_VERSION_MEMORY * unpacked
        + runMemory();
  }

  private long runMemory() {
    long bytes = 0;
    for (int key = 0; runs != null && key < runs.length; key++) {
      bytes += runs[key].memory();
    }
    return bytes;
  }

  int count(int key) {
    return runs(key).count() + listLength(key);
  }

  /// The total length of the keys and values of a key's versions.
  long length(int key) {
    long length = runs(key).isEmpty() ? 0 : runs(key).length();
    for (int i = listLength(key) - 1; i >= 0; i--) {
      length += Leaf.length(listedPlace(key, i));
    }
    return length;
  }

  private boolean hasArrays() {
    return counts.length > 0;
  }

  private boolean isPacked(int key) {
    return !hasArrays() || counts[key] == 0;
  }

  private int listLength(int key) {
    return isPacked(key) ? packed.count(key) : counts[key];
  }

  private long listedRevision(int key, int listed) {
    return isPacked(key) ? packed.revision(key, listed) : lists[key][2 * listed];
  }

  private long listedPlace(int key, int listed) {
    return isPacked(key) ? packed.place(key, listed) : lists[key][2 * listed + 1];
  }

  /// A copy of a part of a key's list, with two numbers for each version.
  private long[] copyOfList(int key, int from, int to) {
    long[] list = new long[2 * (to - from)];
    for (int i = from; i < to; i++) {
      list[2 * (i - from)] = listedRevision(key, i);
      list[2 * (i - from) + 1] = listedPlace(key, i);
    }
    return list;
  }

  long revision(int key, int position) {
    int listed = position - runs(key).count();
    return listed < 0 ? runs(key).revision(position) : listedRevision(key, listed);
  }

  long place(int key, int position) {
    int listed = position - runs(key).count();
    return listed < 0 ? runs(key).place(position) : listedPlace(key, listed);
  }

  /// Writes the versions of a key from position `first` on, the newest first.
  ///
  /// @param next the revision of the version that follows them
  void encode(int key, int first, long next, Encoder out) {
    if (isPacked(key) && first >= runs(key).count()) {
      packed.encode(key, first - runs(key).count(), next, out);
      return;
    }
    long later = next;
    for (int i = count(key) - 1; i >= first; i--) {
      KeyPages.encode(out, later - revision(key, i), place(key, i));
      later = revision(key, i);
    }
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(int key, long revision) {
    int listed =
        isPacked(key)
            ? packed.newestUpTo(key, revision)
            : newestUpTo(lists[key], counts[key], revision);
    return listed < 0 ? runs(key).newestUpTo(revision) : runs(key).count() + listed;
  }

  /// The runs in which [#newestUpTo(int, long)] searches.
  VersionRuns searchedRuns(int key, long revision) {
    return listLength(key) > 0 && listedRevision(key, 0) <= revision ? VersionRuns.NONE : runs(key);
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
    if (isPacked(key)) {
      if (packed.tryAdd(key, revision, place)) {
        total++;
        return;
      }
      setArray(key, copyOfList(key, 0, packed.count(key)), packed.count(key));
    }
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
    if (list.length / 2 > PackedVersions.LIST_LENGTH_MAX) {
      setArray(key, list, list.length / 2);
      return;
    }
    total -= listLength(key);
    clearList(key);
    for (int i = 0; i < list.length; i += 2) {
      add(key, list[i], list[i + 1]);
    }
  }

  private void setArray(int key, long[] list, int count) {
    if (!hasArrays()) {
      lists = new long[Node.CAPACITY][];
      counts = new int[Node.CAPACITY];
      Arrays.fill(lists, NONE);
    }
    total += count - listLength(key);
    packed.keep(key, 0);
    lists[key] = list;
    counts[key] = count;
  }

  private void clearList(int key) {
    packed.keep(key, 0);
    if (hasArrays()) {
      lists[key] = NONE;
      counts[key] = 0;
    }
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
  void moveToRuns(int key) {
    int moved = 0;
    for (; listLength(key) - moved > VERSIONS_PER_PAGE; moved += VERSIONS_PER_PAGE) {
      long[] page = copyOfList(key, moved, moved + VERSIONS_PER_PAGE);
      setRuns(key, runs(key).with(page));
    }
    if (moved > 0) {
      set(key, copyOfList(key, moved, listLength(key)));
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
      length += Leaf.length(listedPlace(key, i));
    }
    if (isPacked(key)) {
      packed.keep(key, packed.count(key) - listed);
      total -= listed;
    } else {
      set(key, copyOfList(key, listed, counts[key]));
    }
    return length;
  }

  /// Frees the memory of dropped versions.
  void trim() {
    packed.trim();
  }

  // ---- the keys

  /// Makes room for a key without older versions.
  ///
  /// @param size the number of keys before
  void insert(int key, int size) {
    moveLists(key, key + 1, size - key);
    clearList(key);
    if (runs != null) {
      VersionRuns[] own = ownRuns();
      System.arraycopy(own, key, own, key + 1, size - key);
      own[key] = VersionRuns.NONE;
    }
  }

  /// @param size the number of keys before
  void remove(int key, int size) {
    total -= listLength(key);
    moveLists(key + 1, key, size - key - 1);
    clearList(size - 1);
    if (runs != null) {
      VersionRuns[] own = ownRuns();
      System.arraycopy(own, key + 1, own, key, size - key - 1);
      own[size - 1] = VersionRuns.NONE;
    }
  }

  private void moveLists(int from, int to, int count) {
    packed.move(from, to, count);
    if (hasArrays()) {
      System.arraycopy(lists, from, lists, to, count);
      System.arraycopy(counts, from, counts, to, count);
    }
  }

  /// Gives a key the versions of one in another leaf.
  void set(int key, OlderVersions other, int otherKey) {
    if (other.isPacked(otherKey)) {
      set(key, other.copyOfList(otherKey, 0, other.listLength(otherKey)));
    } else {
      setArray(key, other.lists[otherKey], other.counts[otherKey]);
    }
    setRuns(key, other.runs(otherKey));
  }

  /// Drops the versions of the keys from this one on.
  void removeFrom(int key) {
    for (int i = key; i < Node.CAPACITY; i++) {
      set(i, NONE);
      setRuns(i, VersionRuns.NONE);
    }
    trim();
  }
}
