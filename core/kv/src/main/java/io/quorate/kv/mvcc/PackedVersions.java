package io.quorate.kv.mvcc;

import io.quorate.bytes.Encoder;
import java.util.Arrays;

/// Short lists of older versions, for all keys of a [Leaf] in one array. An array for each key
/// would be most of the objects of a server: the collector would visit each one in every marking,
/// and a checkpoint would miss the processor's cache for each.
///
/// Versions are only appended, and each links to the previous version of its key. So copies share
/// the array, and a view never reaches what a newer copy has appended. Dropped versions stay in the
/// array until it is full or [trimmed][#trim].
///
/// ```
/// version = revision - base (32 bits) | deletion (1) | sub (7) | length (14)
///           | index of the previous (10)
/// ```

final class PackedVersions {
  /// Bounds the walk to an old version, and leaves a quarter of the largest array free.
  static final int LIST_LENGTH_MAX = 24;

  /// About how much memory a version takes, with its share of the free places.
  static final int VERSION_MEMORY = 12;

  private static final int LINK_BITS = 10;
  private static final int LENGTH_BITS = 14;
  private static final int SUB_BITS = 7;
  private static final int SUB_SHIFT = LINK_BITS + LENGTH_BITS;
  private static final long DELETION = 1L << (SUB_SHIFT + SUB_BITS);
  private static final int LINK_MASK = (1 << LINK_BITS) - 1;
  private static final int SPARE_MIN = 16;

  /// Beyond `size` are the versions of newer copies.
  private long[] versions;

  private int size;

  /// Chosen for the first version, so that about as many earlier revisions fit as later ones.
  private long base;

  /// Up to where this object may append. A copy takes over the free places.
  private int limit;

  /// For each key: the length of its list (5 bits), and the index of its newest version (10).
  private final short[] heads;

  PackedVersions() {
    this(new long[0], 0, new short[Node.CAPACITY]);
  }

  private PackedVersions(long[] versions, int size, short[] heads) {
    this.versions = versions;
    this.size = size;
    this.heads = heads;
  }

  PackedVersions copy() {
    PackedVersions copy = new PackedVersions(versions, size, heads.clone());
    copy.base = base;
    copy.limit = limit;
    limit = size;
    return copy;
  }

  int count(int key) {
    return heads[key] >>> LINK_BITS;
  }

  private int newest(int key) {
    return heads[key] & LINK_MASK;
  }

  private void setHead(int key, int count, int newest) {
    heads[key] = (short) (count << LINK_BITS | newest);
  }

  /// @param position 0 for the oldest version of the key
  long revision(int key, int position) {
    return revision(version(key, position));
  }

  private long revision(long version) {
    return base + (version >>> Integer.SIZE);
  }

  long place(int key, int position) {
    return place(version(key, position));
  }

  /// Writes the versions of a key from `first` on as [KeyPages] do, with one walk of its list.
  ///
  /// @param next the revision of the version that follows them
  void encode(int key, int first, long next, Encoder out) {
    long later = next;
    int at = newest(key);
    for (int i = count(key); i > first; i--) {
      long version = versions[at];
      KeyPages.encode(out, later - revision(version), place(version));
      later = revision(version);
      at = (int) version & LINK_MASK;
    }
  }

  private static long place(long version) {
    return Leaf.place(
        (int) (version >>> SUB_SHIFT) & ((1 << SUB_BITS) - 1),
        (int) (version >>> LINK_BITS) & ((1 << LENGTH_BITS) - 1),
        (version & DELETION) != 0);
  }

  private long version(int key, int position) {
    long version = versions[newest(key)];
    for (int i = count(key) - 1; i > position; i--) {
      version = versions[(int) version & LINK_MASK];
    }
    return version;
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(int key, long revision) {
    int position = count(key) - 1;
    for (int at = newest(key); position >= 0 && revision(versions[at]) > revision; ) {
      at = (int) versions[at] & LINK_MASK;
      position--;
    }
    return position;
  }

  /// Adds the newest version of a key, unless its list is full or a number has too many bits.
  boolean tryAdd(int key, long revision, long place) {
    if (size == 0) {
      base = Math.max(0, revision - Integer.MAX_VALUE);
    }
    if (count(key) == LIST_LENGTH_MAX
        || (revision - base) >>> Integer.SIZE != 0
        || Leaf.sub(place) >>> SUB_BITS != 0
        || Leaf.length(place) >>> LENGTH_BITS != 0) {
      return false;
    }
    if (size == limit) {
      repack();
    }
    versions[size] =
        (revision - base) << Integer.SIZE
            | (Leaf.isDeletion(place) ? DELETION : 0)
            | (long) Leaf.sub(place) << SUB_SHIFT
            | (long) Leaf.length(place) << LINK_BITS
            | newest(key);
    setHead(key, count(key) + 1, size++);
    return true;
  }

  /// Drops all but the newest `count` versions of a key.
  void keep(int key, int count) {
    setHead(key, count, newest(key));
  }

  /// Moves the lists of `count` keys to other positions.
  void move(int from, int to, int count) {
    System.arraycopy(heads, from, heads, to, count);
  }

  /// Frees the memory of dropped versions.
  void trim() {
    if (total() < size) {
      repack();
    }
  }

  private int total() {
    int total = 0;
    for (int key = 0; key < heads.length; key++) {
      total += count(key);
    }
    return total;
  }

  /// Copies the lists into a new array with some free places.
  private void repack() {
    long[] source = versions;
    int total = total();
    limit = total + total / 4 + SPARE_MIN;
    if (total == size) {
      versions = Arrays.copyOf(source, limit);
      return;
    }
    versions = new long[limit];
    size = 0;
    for (int key = 0; key < heads.length; key++) {
      int from = newest(key);
      for (int to = size + count(key) - 1; to >= size; to--) {
        versions[to] = (source[from] & ~LINK_MASK) | Math.max(0, to - 1);
        from = (int) source[from] & LINK_MASK;
      }
      size += count(key);
      setHead(key, count(key), Math.max(0, size - 1));
    }
  }
}
