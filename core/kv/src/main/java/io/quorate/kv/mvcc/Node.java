package io.quorate.kv.mvcc;

import org.jspecify.annotations.Nullable;

/// A node of a [KeyTree].
///
/// A node belongs to the epoch in which it was created. The writer changes nodes of the current
/// epoch in place and copies all others first, because views may read them.
public abstract sealed class Node extends TreePage permits Leaf, Branch {
  /// The maximum number of keys or children. Larger nodes make the copies after a view more
  /// expensive, smaller ones make the tree deeper.
  static final int CAPACITY = 32;

  /// A node whose keys are longer together is split, so that long keys make no huge pages.
  static final int KEY_BYTES_MAX = 64 << 10;

  /// Both halves of a split branch need two children, or the tree could become a list.
  private static final int SPLIT_SIZE_MIN = 4;

  /// The epoch of a node that was read from a file.
  static final long STORED = -1;

  final long epoch;
  final NodeRef ref;

  /// Null if the node can only be written as a whole.
  @Nullable Delta delta;

  /// Of the keys or bounds.
  KeyTails tails = KeyTails.NONE;

  final Delta.WholePage wholePage = new Delta.WholePage();

  /// @param ref a new one, unless the node was read from a file
  Node(long epoch, NodeRef ref) {
    this.epoch = epoch;
    this.ref = ref;
  }

  /// Ends a constructor. A node from a file enters its reference only if the cache keeps it.
  final void attach() {
    if (epoch != STORED) {
      ref.setPage(this);
    }
  }

  /// The number of keys or children.
  abstract int size();

  final boolean isFull() {
    return size() == CAPACITY || (keyBytes() > KEY_BYTES_MAX && size() >= SPLIT_SIZE_MIN);
  }

  /// The total length of the keys or bounds, with their tails.
  abstract long keyBytes();

  abstract Node copy(long epoch);

  /// What a copy differs in from the last whole page. While this node is still being written, that
  /// is the page before it.
  final @Nullable Delta deltaOfCopy() {
    StoredNode stored = ref.stored();
    if (stored != null && !stored.isDelta()) {
      return new Delta(stored);
    }
    return delta == null ? null : delta.resolved().copy();
  }

  /// The number of versions or children in the node's whole page.
  abstract int entries();

  /// Moves everything from position `from` on into a new node of the same kind.
  abstract Node split(int from, long epoch);

  /// Appends the content of `right`, a node of the same kind whose keys are all greater.
  ///
  /// @param separator the lower bound of the keys in `right`
  abstract void append(NodeKey separator, Node right);

  /// The number of living keys.
  abstract int live();

  /// The total length of the values of the living keys.
  abstract long valueBytes();
}
