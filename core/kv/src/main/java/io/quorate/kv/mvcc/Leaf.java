package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Consecutive keys in order, each with the numbers of its versions. Everything is in a few arrays,
/// because an object for each key would take several times the memory.
///
/// The place of a version is its position among the changes of its revision, the length of its key
/// and value, and whether it is a deletion, in one number.
final class Leaf extends Node {
  private static final long DELETION = 1L << 63;

  // The numbers of the newest version of a key.
  private static final int REVISION = 0;
  private static final int PLACE = 1;
  private static final int CREATED = 2;
  private static final int VERSION = 3;
  private static final int NUMBERS = 4;

  /// The memory of a leaf without keys and older versions.
  static final int MEMORY = CAPACITY * (NUMBERS * Long.BYTES + Integer.BYTES) + 128 + Delta.MEMORY;

  // Of long keys, only the heads.
  private PackedKeys keys;

  // A copy has no free places until it gets a key: most copies only get versions.
  private long[] numbers;

  // The lease of each key; null if none has one.
  private long @Nullable [] leases;

  // Null if no key has any.
  private @Nullable OlderVersions older;

  private int live;
  private long valueBytes;

  Leaf(long epoch, NodeRef ref) {
    this(epoch, ref, new PackedKeys(), new long[CAPACITY * NUMBERS]);
  }

  private Leaf(long epoch, NodeRef ref, PackedKeys keys, long[] numbers) {
    super(epoch, ref);
    this.keys = keys;
    this.numbers = numbers;
    attach();
  }

  /// A leaf that was read from a file.
  ///
  /// @param entries with the heads of their keys
  static Leaf of(List<KeyPages.Entry> entries, KeyTails tails, NodeRef ref) {
    Leaf leaf = new Leaf(STORED, ref, new PackedKeys(), new long[CAPACITY * NUMBERS]);
    leaf.tails = tails;
    leaf.keys.replaceAll(entries.stream().map(KeyPages.Entry::key).toList());
    for (int i = 0; i < entries.size(); i++) {
      KeyPages.Entry key = entries.get(i);
      leaf.push(i, key.revision(), key.place(), key.createRevision(), key.version(), key.lease());
      if (key.older().length > 0) {
        leaf.older().set(i, key.older());
      }
    }
    return leaf;
  }

  static long place(int sub, int length, boolean isDeletion) {
    return (isDeletion ? DELETION : 0) | (long) sub << Integer.SIZE | length;
  }

  static int sub(long place) {
    return (int) ((place & ~DELETION) >>> Integer.SIZE);
  }

  static int length(long place) {
    return (int) place;
  }

  static boolean isDeletion(long place) {
    return place < 0;
  }

  // ---- reading

  @Override
  int size() {
    return keys.size();
  }

  @Override
  int entries() {
    return size() + (older == null ? 0 : older.total());
  }

  /// Whether `key` is at this position.
  boolean hasKeyAt(int at, Bytes key) {
    return tails.isEmpty() ? keys.isAt(at, key) : find(key) == at;
  }

  /// For a long key, this may wait for a disk. So may a search for one.
  Bytes key(int at) {
    return tails.isEmpty() ? keys.get(at) : nodeKey(at).bytes();
  }

  NodeKey nodeKey(int at) {
    return new NodeKey(keys.get(at), tails.get(at));
  }

  int keyLength(int at) {
    KeyTail tail = tails.get(at);
    return keys.length(at) + (tail == null ? 0 : tail.length());
  }

  /// Returns the position of `key`, or `-(position where it would be inserted) - 1`.
  int find(Bytes key) {
    Bytes head = NodeKey.headOf(key);
    int found = keys.find(head);
    if (found < 0 || !NodeKey.isLong(key)) {
      return found;
    }
    KeyTail wanted = KeyTail.of(key);
    return tails.find(found, at -> keys.isAt(at, head), tail -> tail.compare(wanted));
  }

  /// Returns the first position whose key is not less than `key`.
  int lowerBound(Bytes key) {
    int found = find(key);
    return found >= 0 ? found : -found - 1;
  }

  long revision(int at) {
    return numbers[at * NUMBERS + REVISION];
  }

  long place(int at) {
    return numbers[at * NUMBERS + PLACE];
  }

  long createRevision(int at) {
    return numbers[at * NUMBERS + CREATED];
  }

  long version(int at) {
    return numbers[at * NUMBERS + VERSION];
  }

  long lease(int at) {
    return leases == null ? 0 : leases[at];
  }

  /// The number of older versions of a key.
  int age(int at) {
    return older == null ? 0 : older.count(at);
  }

  /// @param position from 0 for the oldest version of the key to its [#age] for the newest
  long revision(int at, int position) {
    return older == null || position == older.count(at)
        ? revision(at)
        : older.revision(at, position);
  }

  /// As [#revision(int, int)].
  long place(int at, int position) {
    return older == null || position == older.count(at) ? place(at) : older.place(at, position);
  }

  /// Returns the position of the newest older version up to `revision`, or -1 if there is none.
  int olderUpTo(int at, long revision) {
    return older == null ? -1 : older.newestUpTo(at, revision);
  }

  /// Writes the older versions of a key from position `first` on, as [KeyPages] describe.
  void encodeOlder(int at, int first, Encoder out) {
    if (older != null) {
      older.encode(at, first, revision(at), out);
    }
  }

  /// The oldest versions of a key, if it has many.
  VersionRuns runs(int at) {
    return older == null ? VersionRuns.NONE : older.runs(at);
  }

  boolean hasRuns() {
    return older != null && older.hasRuns();
  }

  /// The runs of a key that a read or a compaction at this revision searches.
  VersionRuns searchedRuns(int at, long revision) {
    return older == null ? VersionRuns.NONE : older.searchedRuns(at, revision);
  }

  /// Whether a compaction at this revision needs no file.
  boolean hasVersionsInMemory(long revision) {
    boolean hasRuns = hasRuns();
    for (int i = 0; hasRuns && i < size(); i++) {
      if (!searchedRuns(i, revision).isInMemory(revision)) {
        return false;
      }
    }
    return true;
  }

  /// The lease of a living key; 0 if it has none or is deleted.
  long livingLease(int at) {
    return leases != null && isLiving(at) ? leases[at] : 0;
  }

  @Override
  long keyBytes() {
    return keys.totalLength() + tails.length();
  }

  boolean isLiving(int at) {
    return !isDeletion(place(at));
  }

  /// Returns the length of the newest version's value; that of a deletion is 0.
  private int valueLength(int at) {
    return length(place(at)) - keyLength(at);
  }

  // ---- changing

  private void makeRoomForKeys() {
    if (numbers.length < CAPACITY * NUMBERS) {
      numbers = Arrays.copyOf(numbers, CAPACITY * NUMBERS);
    }
  }

  void insert(int at, NodeKey key) {
    makeRoomForKeys();
    int count = size() - at;
    System.arraycopy(numbers, at * NUMBERS, numbers, (at + 1) * NUMBERS, count * NUMBERS);
    Arrays.fill(numbers, at * NUMBERS, (at + 1) * NUMBERS, 0);
    if (leases != null) {
      System.arraycopy(leases, at, leases, at + 1, count);
      leases[at] = 0;
    }
    if (older != null) {
      older.insert(at, size());
    }
    if (delta != null) {
      delta.insertKey(at, size());
    }
    keys.insert(at, key.head());
    tails = tails.insert(at, key.tail());
  }

  /// Makes a version the newest one of its key. The one before it becomes an older version.
  void push(int at, long revision, long place, long createRevision, long version, long lease) {
    int first = at * NUMBERS;
    if (numbers[first + REVISION] != 0) {
      live -= isLiving(at) ? 1 : 0;
      valueBytes -= valueLength(at);
      ownOlder().add(at, revision(at), place(at));
    }
    numbers[first + REVISION] = revision;
    numbers[first + PLACE] = place;
    numbers[first + CREATED] = createRevision;
    numbers[first + VERSION] = version;
    setLease(at, lease);
    live += isLiving(at) ? 1 : 0;
    valueBytes += valueLength(at);
    if (delta != null && !delta.addVersion(at)) {
      delta = null;
    }
  }

  private void setLease(int at, long lease) {
    if (leases == null && lease != 0) {
      leases = new long[CAPACITY];
    }
    if (leases != null) {
      leases[at] = lease;
    }
  }

  long olderLength(int at) {
    return older == null ? 0 : older.length(at);
  }

  /// For changes that a [Delta] cannot express.
  OlderVersions older() {
    delta = null;
    return ownOlder();
  }

  private OlderVersions ownOlder() {
    if (older == null) {
      older = new OlderVersions();
    }
    return older;
  }

  void remove(int at) {
    delta = null;
    live -= isLiving(at) ? 1 : 0;
    valueBytes -= valueLength(at);
    int count = size() - at - 1;
    System.arraycopy(numbers, (at + 1) * NUMBERS, numbers, at * NUMBERS, count * NUMBERS);
    if (leases != null) {
      System.arraycopy(leases, at + 1, leases, at, count);
    }
    if (older != null) {
      older.remove(at, size());
    }
    keys.remove(at);
    tails = tails.remove(at);
  }

  /// Returns the number of living keys before the position `at`.
  int liveBefore(int at) {
    int count = 0;
    for (int i = 0; i < at; i++) {
      count += isLiving(i) ? 1 : 0;
    }
    return count;
  }

  /// Returns the length of the values before the position `at`.
  long valueBytesBefore(int at) {
    long bytes = 0;
    for (int i = 0; i < at; i++) {
      bytes += valueLength(i);
    }
    return bytes;
  }

  /// Whether each key has only one version, which is not a deletion.
  boolean hasOnlyLivingVersions() {
    return older == null && live == size();
  }

  /// See [StoredNode#obsoleteFrom].
  long obsoleteFrom() {
    long first = delta == null ? StoredNode.NEVER : delta.resolved().obsoleteFrom();
    if (first != StoredNode.NEVER) {
      return first;
    }
    for (int i = 0; i < size(); i++) {
      if (!runs(i).isEmpty()) {
        first = Math.min(first, runs(i).firstRevision());
      } else if (isDeletion(place(i, 0))) {
        first = Math.min(first, revision(i, 0));
      } else if (age(i) > 0) {
        first = Math.min(first, revision(i, 1));
      }
    }
    return first;
  }

  boolean hasLeases() {
    for (int i = 0; leases != null && i < size(); i++) {
      if (leases[i] != 0 && isLiving(i)) {
        return true;
      }
    }
    return false;
  }

  /// Frees the memory of the older versions that were dropped.
  void trim() {
    if (older != null && older.total() == 0) {
      older = null;
    } else if (older != null) {
      older.trim();
    }
  }

  @Override
  Leaf copy(long epoch) {
    Leaf copy =
        new Leaf(epoch, new NodeRef(), keys.copy(), Arrays.copyOf(numbers, size() * NUMBERS));
    copy.leases = leases == null ? null : leases.clone();
    copy.older = older == null ? null : older.copy();
    copy.delta = deltaOfCopy();
    copy.tails = tails;
    copy.live = live;
    copy.valueBytes = valueBytes;
    return copy;
  }

  @Override
  Leaf split(int from, long epoch) {
    delta = null;
    Leaf right = new Leaf(epoch, new NodeRef());
    right.append(this, from);
    live -= right.live;
    valueBytes -= right.valueBytes;
    if (older != null) {
      older.removeFrom(from);
    }
    right.keys = keys.split(from);
    right.tails = tails.from(from);
    tails = tails.before(from);
    return right;
  }

  @Override
  void append(NodeKey separator, Node right) {
    delta = null;
    Leaf other = (Leaf) right;
    append(other, 0);
    tails = tails.append(size(), other.tails);
    keys.append(other.keys);
  }

  /// Appends everything but the keys.
  private void append(Leaf other, int from) {
    int size = size();
    int count = other.size() - from;
    makeRoomForKeys();
    System.arraycopy(other.numbers, from * NUMBERS, numbers, size * NUMBERS, count * NUMBERS);
    for (int i = 0; i < count; i++) {
      setLease(size + i, other.lease(from + i));
      if (other.age(from + i) > 0) {
        older().set(size + i, Objects.requireNonNull(other.older), from + i);
      }
      live += isLiving(size + i) ? 1 : 0;
      valueBytes += other.valueLength(from + i);
    }
  }

  @Override
  int live() {
    return live;
  }

  @Override
  long valueBytes() {
    return valueBytes;
  }

  @Override
  long memory() {
    int perKey = (leases == null ? 0 : Long.BYTES) + (older == null ? 0 : Integer.BYTES);
    return MEMORY
        + keys.bytes()
        + tails.memory()
        + (long) CAPACITY * perKey
        + (older == null ? 0 : older.memory());
  }
}
