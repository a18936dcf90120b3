package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The keys of a leaf in order, in one array. What all of them begin with is stored once.
///
/// For example, `user/1`, `user/17` and `user/2` are stored as `user/` and the rests `1`, `17` and
/// `2`.
final class PackedKeys {
  // The common prefix, then the rest of each key. Rest i ends at `ends[i]`.
  private byte[] bytes = new byte[0];
  private int[] ends;
  private int size;
  private int shared;

  /// Whether a copy has the same arrays. New versions of keys do not change them, so a deletion of
  /// all keys does not double their memory while a view holds the old leaves.
  private boolean isBorrowed;

  PackedKeys() {
    this.ends = new int[Node.CAPACITY];
  }

  private PackedKeys(PackedKeys other) {
    this.bytes = other.bytes;
    this.isBorrowed = true;
    other.isBorrowed = true;
    this.ends = other.ends;
    this.size = other.size;
    this.shared = other.shared;
  }

  PackedKeys copy() {
    return new PackedKeys(this);
  }

  int size() {
    return size;
  }

  private int start(int at) {
    return at == 0 ? shared : ends[at - 1];
  }

  private int end() {
    return start(size);
  }

  /// The length of everything that is stored.
  int bytes() {
    return end();
  }

  /// The total length of the keys.
  long totalLength() {
    return end() + (long) shared * (size - 1);
  }

  /// The length of a key.
  int length(int at) {
    return shared + ends[at] - start(at);
  }

  /// A copy of a key.
  Bytes get(int at) {
    int start = start(at);
    byte[] key = new byte[shared + ends[at] - start];
    System.arraycopy(bytes, 0, key, 0, shared);
    System.arraycopy(bytes, start, key, shared, ends[at] - start);
    return Bytes.wrap(key);
  }

  private List<Bytes> list(int from, int to) {
    List<Bytes> keys = new ArrayList<>(Node.CAPACITY);
    for (int i = from; i < to; i++) {
      keys.add(get(i));
    }
    return keys;
  }

  boolean isAt(int at, Bytes key) {
    return key.length() == length(at)
        && key.compareRange(shared, key.length(), bytes, start(at), ends[at]) == 0
        && key.compareRange(0, shared, bytes, 0, shared) == 0;
  }

  /// Returns the position of `key`, or `-(position where it would be inserted) - 1`.
  int find(Bytes key) {
    int beginning = key.compareRange(0, Math.min(shared, key.length()), bytes, 0, shared);
    if (beginning != 0) {
      return beginning < 0 ? -1 : -size - 1;
    }
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int comparison = key.compareRange(shared, key.length(), bytes, start(middle), ends[middle]);
      if (comparison > 0) {
        low = middle + 1;
      } else if (comparison < 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    return -low - 1;
  }

  /// @param at the place that keeps the keys in order
  void insert(int at, Bytes key) {
    if (size == 0 || key.length() < shared || key.compareRange(0, shared, bytes, 0, shared) != 0) {
      List<Bytes> keys = list(0, size);
      keys.add(at, key);
      replaceAll(keys);
      return;
    }
    int start = start(at);
    int rest = key.length() - shared;
    int end = end();
    ownEnds();
    if (isBorrowed || end + rest > bytes.length) {
      // Some more than needed, so that not every insertion copies the array.
      bytes = Arrays.copyOf(bytes, end + rest + end / 8);
      isBorrowed = false;
    }
    System.arraycopy(bytes, start, bytes, start + rest, end - start);
    key.copyRange(shared, rest, bytes, start);
    System.arraycopy(ends, at, ends, at + 1, size - at);
    ends[at] = start;
    size++;
    for (int i = at; i < size; i++) {
      ends[i] += rest;
    }
  }

  private void ownEnds() {
    if (isBorrowed) {
      ends = ends.clone();
    }
  }

  void remove(int at) {
    ownEnds();
    if (isBorrowed) {
      bytes = Arrays.copyOf(bytes, end());
      isBorrowed = false;
    }
    int start = start(at);
    int rest = ends[at] - start;
    System.arraycopy(bytes, ends[at], bytes, start, end() - ends[at]);
    System.arraycopy(ends, at + 1, ends, at, size - at - 1);
    size--;
    for (int i = at; i < size; i++) {
      ends[i] -= rest;
    }
  }

  /// Moves the keys from position `from` on into the returned object.
  PackedKeys split(int from) {
    PackedKeys right = new PackedKeys();
    right.replaceAll(list(from, size));
    replaceAll(list(0, from));
    return right;
  }

  /// Appends the other's keys, all of which must be greater than these.
  void append(PackedKeys other) {
    List<Bytes> keys = list(0, size);
    keys.addAll(other.list(0, other.size));
    replaceAll(keys);
  }

  /// All keys between the first and the last share the common prefix of these two.
  void replaceAll(List<Bytes> keys) {
    shared = keys.isEmpty() ? 0 : keys.getFirst().commonPrefixLength(keys.getLast());
    size = keys.size();
    int length = shared;
    for (Bytes key : keys) {
      length += key.length() - shared;
    }
    ownEnds();
    bytes = new byte[length];
    isBorrowed = false;
    if (size > 0) {
      keys.getFirst().copyRange(0, shared, bytes, 0);
    }
    int end = shared;
    for (int i = 0; i < size; i++) {
      Bytes key = keys.get(i);
      key.copyRange(shared, key.length() - shared, bytes, end);
      end += key.length() - shared;
      ends[i] = end;
    }
  }
}
