package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// A key or a bound as a [Node] has it. Of a long key, a node holds only the head; the [KeyTail]
/// leaves memory when it is in a file. So the memory of a node, and of a path through the tree,
/// does not depend on the length of the keys.
///
/// A head is one byte longer than the longest short key. So heads alone order a short key and a
/// long one, and only a search for a long key may need a tail.
///
/// @param head all of a short key
/// @param tail null for a short key
record NodeKey(Bytes head, @Nullable KeyTail tail) {
  static final int HEAD_BYTES = (4 << 10) + 1;

  static final NodeKey EMPTY = new NodeKey(Bytes.EMPTY, null);

  static boolean isLong(Bytes key) {
    return key.length() >= HEAD_BYTES;
  }

  static Bytes headOf(Bytes key) {
    return isLong(key) ? key.slice(0, HEAD_BYTES) : key;
  }

  /// The head shares the array of `key`, and the tail is a copy.
  static NodeKey of(Bytes key) {
    return new NodeKey(headOf(key), isLong(key) ? KeyTail.copyOf(key) : null);
  }

  int length() {
    return head.length() + (tail == null ? 0 : tail.length());
  }

  /// The whole key. May wait for a disk.
  Bytes bytes() {
    if (tail == null) {
      return head;
    }
    byte[] key = new byte[length()];
    for (int at = 0; at < key.length; ) {
      Bytes part = partAt(at);
      part.copyRange(0, part.length(), key, at);
      at += part.length();
    }
    return Bytes.wrap(key);
  }

  /// Some bytes from a position on. May wait for a disk.
  Bytes partAt(int position) {
    return tail == null || position < HEAD_BYTES
        ? head.slice(position, head.length() - position)
        : tail.partAt(position - HEAD_BYTES);
  }

  /// May wait for a disk.
  int commonPrefixLength(NodeKey other) {
    int ofHeads = head.commonPrefixLength(other.head);
    return tail == null || other.tail == null || ofHeads < HEAD_BYTES
        ? ofHeads
        : HEAD_BYTES + tail.commonPrefixLength(other.tail);
  }

  NodeKey prefix(int length) {
    return tail == null || length < HEAD_BYTES
        ? new NodeKey(Bytes.wrap(head.slice(0, length).toArray()), null)
        : new NodeKey(head, tail.prefix(length - HEAD_BYTES));
  }
}
