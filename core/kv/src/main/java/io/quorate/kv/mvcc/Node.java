package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// A node of a [KeyTree].
///
/// A node belongs to the epoch in which it was created. The writer changes nodes of the current
/// epoch in place and copies all others first, because views may read them.
abstract sealed class Node permits Leaf, Branch {
  /// The maximum number of keys or children. Larger nodes make the copies after a view more
  /// expensive, smaller ones make the tree deeper.
  static final int CAPACITY = 32;

  /// The epoch of a node that was read from a file.
  static final long STORED = -1;

  final long epoch;
  final NodeRef ref;

  /// @param ref of a node that was read from a file; null for a new one
  Node(long epoch, @Nullable NodeRef ref) {
    this.epoch = epoch;
    this.ref = ref == null ? new NodeRef(this) : ref;
  }

  /// The number of keys or children.
  abstract int size();

  final boolean isFull() {
    return size() == CAPACITY;
  }

  abstract Node copy(long epoch);

  /// Moves everything from position `from` on into a new node of the same kind.
  abstract Node split(int from, long epoch);

  /// Appends the content of `right`, a node of the same kind whose keys are all greater.
  ///
  /// @param separator the lower bound of the keys in `right`
  abstract void append(Bytes separator, Node right);

  /// The number of living keys.
  abstract int live();

  /// The total length of the values of the living keys.
  abstract long valueBytes();

  /// About how much memory the node takes, without its children.
  abstract long memory();
}
