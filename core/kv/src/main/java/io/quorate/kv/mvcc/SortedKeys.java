package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The keys of a node in order, with a search that reads few of them.
///
/// All keys begin with the bytes in `shared`. The eight bytes after them are stored as a number
/// next to each key. A search compares these numbers, which are adjacent in memory. It reads a key
/// only where numbers are equal. A key that ends within the eight bytes is padded with zeros; this
/// keeps the order, and ties are decided by the keys themselves.
///
/// For example, for the keys `user/1`, `user/17` and `user/2`, `shared` is `user/` and the numbers
/// encode `1`, `17` and `2`.
final class SortedKeys {
  // Above `size` the array of keys holds null.
  private final @Nullable Bytes[] keys;
  private final long[] words;
  private int size;
  private long totalLength;

  // A copy, because reaching a key takes three loads from memory. It is never changed.
  private byte[] shared;

  SortedKeys() {
    this(new @Nullable Bytes[Node.CAPACITY], new long[Node.CAPACITY], 0, new byte[0]);
  }

  private SortedKeys(@Nullable Bytes[] keys, long[] words, int size, byte[] shared) {
    this.keys = keys;
    this.words = words;
    this.size = size;
    this.shared = shared;
  }

  int size() {
    return size;
  }

  long totalLength() {
    return totalLength;
  }

  Bytes get(int at) {
    Bytes key = keys[at];
    assert key != null;
    return key;
  }

  /// Returns the position of `key`, or `-(position where it would be inserted) - 1`.
  int find(Bytes key) {
    if (size == 0) {
      return -1;
    }
    int beginning =
        key.compareRange(0, Math.min(shared.length, key.length()), shared, 0, shared.length);
    if (beginning != 0) {
      return beginning < 0 ? -1 : -size - 1;
    }
    long word = key.word(shared.length);
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int comparison = Long.compareUnsigned(words[middle], word);
      if (comparison == 0) {
        comparison = get(middle).compareTo(key);
      }
      if (comparison < 0) {
        low = middle + 1;
      } else if (comparison > 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    return -low - 1;
  }

  void insert(int at, Bytes key) {
    System.arraycopy(keys, at, keys, at + 1, size - at);
    System.arraycopy(words, at, words, at + 1, size - at);
    keys[at] = key;
    words[at] = key.word(shared.length);
    size++;
    totalLength += key.length();
    if (at == 0 || at == size - 1) {
      share();
    }
  }

  void remove(int at) {
    totalLength -= get(at).length();
    System.arraycopy(keys, at + 1, keys, at, size - at - 1);
    System.arraycopy(words, at + 1, words, at, size - at - 1);
    size--;
    keys[size] = null;
  }

  /// Moves the keys from position `from` on into the returned object.
  SortedKeys split(int from) {
    SortedKeys right = new SortedKeys();
    right.append(this, from);
    Arrays.fill(keys, from, size, null);
    size = from;
    totalLength -= right.totalLength;
    share();
    return right;
  }

  /// Appends the other's keys from position `from` on. All of them must be greater than these.
  void append(SortedKeys other, int from) {
    int count = other.size - from;
    System.arraycopy(other.keys, from, keys, size, count);
    size += count;
    for (int i = from; i < other.size; i++) {
      totalLength += other.get(i).length();
    }
    share(commonPrefix());
  }

  SortedKeys copy() {
    SortedKeys copy = new SortedKeys(keys.clone(), words.clone(), size, shared);
    copy.totalLength = totalLength;
    return copy;
  }

  /// All keys between the first and the last share the common prefix of these two.
  private byte[] commonPrefix() {
    return size == 0
        ? new byte[0]
        : get(0).slice(0, get(0).commonPrefixLength(get(size - 1))).toArray();
  }

  private void share() {
    byte[] common = commonPrefix();
    if (!Arrays.equals(common, shared)) {
      share(common);
    }
  }

  private void share(byte[] common) {
    shared = common;
    for (int i = 0; i < size; i++) {
      words[i] = get(i).word(common.length);
    }
  }
}
