package io.quorate.kv.mvcc;

/// Short lists of older versions, for all keys of a [Leaf] in one array. An array for each key
/// would be most of the objects of a server: the collector would visit each one in every marking,
/// and a checkpoint would miss the processor's cache for each.
///
/// Versions are only appended, and each links to the previous version of its key. So copies share
/// the array, and a view never reaches what a newer copy has appended. Dropped versions stay in the
/// array until it is full or [trimmed][#trim].
///
/// ```
/// version = revision (32 bits) | deletion (1) | sub (7) | length (14) | index of the previous (10)
/// ```
final class PackedVersions {
  /// Bounds the walk to an old version, and leaves a quarter of the largest array free.
  static final int LIST_LENGTH_MAX = 24;

  private static final int LINK_BITS = 10;
  private static final int LENGTH_BITS = 14;
  private static final int SUB_BITS = 7;
  private static final int SUB_SHIFT = LINK_BITS + LENGTH_BITS;
  private static final long DELETION = 1L << (SUB_SHIFT + SUB_BITS);
  private static final int LINK_MASK = (1 << LINK_BITS) - 1;
  private static final int SPARE_MIN = 8;

  /// Beyond `size` are the versions of newer copies, or zeros.
  private long[] versions;

  private int size;

  /// For each key, the index of its newest version, and the length of its list.
  private final short[] newest;

  private final byte[] counts;

  PackedVersions() {
    this(new long[0], 0, new short[Node.CAPACITY], new byte[Node.CAPACITY]);
  }

  private PackedVersions(long[] versions, int size, short[] newest, byte[] counts) {
    this.versions = versions;
    this.size = size;
    this.newest = newest;
    this.counts = counts;
  }

  PackedVersions copy() {
    return new PackedVersions(versions, size, newest.clone(), counts.clone());
  }

  int count(int key) {
    return counts[key];
  }

  /// @param position 0 for the oldest version of the key
  long revision(int key, int position) {
    return version(key, position) >>> Integer.SIZE;
  }

  long place(int key, int position) {
    long version = version(key, position);
    return Leaf.place(
        (int) (version >>> SUB_SHIFT) & ((1 << SUB_BITS) - 1),
        (int) (version >>> LINK_BITS) & ((1 << LENGTH_BITS) - 1),
        (version & DELETION) != 0);
  }

  private long version(int key, int position) {
    long version = versions[newest[key]];
    for (int i = counts[key] - 1; i > position; i--) {
      version = versions[(int) version & LINK_MASK];
    }
    return version;
  }

  /// Returns the position of the newest version up to `revision`, or -1 if there is none.
  int newestUpTo(int key, long revision) {
    int position = counts[key] - 1;
    for (int at = newest[key]; position >= 0 && versions[at] >>> Integer.SIZE > revision; ) {
      at = (int) versions[at] & LINK_MASK;
      position--;
    }
    return position;
  }

  /// Adds the newest version of a key, unless its list is full or a number has too many bits.
  boolean tryAdd(int key, long revision, long place) {
    if (counts[key] == LIST_LENGTH_MAX
        || revision == 0
        || revision >>> Integer.SIZE != 0
        || Leaf.sub(place) >>> SUB_BITS != 0
        || Leaf.length(place) >>> LENGTH_BITS != 0) {
      return false;
    }
    if (size == versions.length || versions[size] != 0) {
      repack();
    }
    versions[size] =
        revision << Integer.SIZE
            | (Leaf.isDeletion(place) ? DELETION : 0)
            | (long) Leaf.sub(place) << SUB_SHIFT
            | (long) Leaf.length(place) << LINK_BITS
            | newest[key];
    newest[key] = (short) size++;
    counts[key]++;
    return true;
  }

  /// Drops all but the newest `count` versions of a key.
  void keep(int key, int count) {
    counts[key] = (byte) count;
  }

  /// Moves the lists of `count` keys to other positions.
  void move(int from, int to, int count) {
    System.arraycopy(newest, from, newest, to, count);
    System.arraycopy(counts, from, counts, to, count);
  }

  /// Frees the memory of dropped versions.
  void trim() {
    if (total() < size) {
      repack();
    }
  }

  private int total() {
    int total = 0;
    for (byte count : counts) {
      total += count;
    }
    return total;
  }

  /// Copies the lists into a new array with some free places.
  private void repack() {
    long[] source = versions;
    int total = total();
    versions = new long[total + total / 4 + SPARE_MIN];
    size = 0;
    for (int key = 0; key < counts.length; key++) {
      int from = newest[key];
      for (int to = size + counts[key] - 1; to >= size; to--) {
        versions[to] = (source[from] & ~LINK_MASK) | Math.max(0, to - 1);
        from = (int) source[from] & LINK_MASK;
      }
      size += counts[key];
      newest[key] = (short) Math.max(0, size - 1);
    }
  }
}
