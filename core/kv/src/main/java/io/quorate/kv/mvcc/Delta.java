package io.quorate.kv.mvcc;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// How a node differs from an earlier state of it that is in a file as a whole page, its base. A
/// [Checkpoint] writes only that difference while it is small, so a put to a random key does not
/// rewrite the neighbours of the key.
///
/// A delta is cumulative: it refers to the whole page and never to another delta. So a node is read
/// from two pages at most.
///
/// Invariant: the node is its base with versions and keys added (a leaf), or with children replaced
/// (a branch). After any other change the node has no delta.
final class Delta {
  /// About how much memory a delta takes.
  static final int MEMORY = 112;

  /// A node is written as a whole when more than one in so many of its entries have changed.
  private static final int ENTRIES_PER_CHANGE_MIN = 3;

  /// The place of a whole page. It has only the numbers of files, and so keeps none of them open.
  ///
  /// @param oldestFile the first file that the page and its subtree need
  record Base(long oldestFile, long file, long offset, int length) {
    static Base of(StoredNode whole) {
      return new Base(
          whole.oldest().number(), whole.file().number(), whole.offset(), whole.length());
    }

    void encode(Encoder out) {
      out.varint(oldestFile).varint(file - oldestFile).varint(offset).varint(length);
    }

    static <E extends Exception> Base decode(Decoder<E> in) throws E {
      long oldestFile = in.varint();
      return new Base(
          oldestFile, oldestFile + in.varint(), in.varint(), Math.toIntExact(in.varint()));
    }
  }

  private final Base base;

  /// [StoredNode#obsoleteFrom] of the base, if it is known.
  private final long obsoleteFrom;

  /// For each position of a leaf, the number of new versions; of a branch, 1 for a new child.
  private final byte[] changes;

  Delta(Base base) {
    this(base, StoredNode.NEVER, new byte[Node.CAPACITY]);
  }

  Delta(StoredNode whole) {
    this(Base.of(whole), whole.obsoleteFrom(), new byte[Node.CAPACITY]);
  }

  private Delta(Base base, long obsoleteFrom, byte[] changes) {
    this.obsoleteFrom = obsoleteFrom;
    this.base = base;
    this.changes = changes;
  }

  Delta copy() {
    return new Delta(base, obsoleteFrom, changes.clone());
  }

  Base base() {
    return base;
  }

  /// Versions that were added to a leaf are newer than those of its base. So unless this is
  /// [StoredNode#NEVER], it holds for the leaf, too.
  long obsoleteFrom() {
    return obsoleteFrom;
  }

  int changes(int at) {
    return changes[at];
  }

  /// Whether the delta is worth writing instead of a node with so many versions or children.
  boolean isSmallFor(int entries) {
    int count = 0;
    for (byte each : changes) {
      count += each;
    }
    return count * ENTRIES_PER_CHANGE_MIN <= entries;
  }

  /// @return false if the key has too many new versions to count them
  boolean addVersion(int at) {
    return ++changes[at] < Byte.MAX_VALUE;
  }

  /// @param size the number of keys before
  void insertKey(int at, int size) {
    System.arraycopy(changes, at, changes, at + 1, size - at);
    changes[at] = 0;
  }

  void replaceChild(int at) {
    changes[at] = 1;
  }
}
