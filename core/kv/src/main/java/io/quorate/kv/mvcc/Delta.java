package io.quorate.kv.mvcc;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import org.jspecify.annotations.Nullable;

/// How a node differs from an earlier state of it that is in a file as a whole page, its base. A
/// [Checkpoint] writes only that difference while it is small, so a put to a random key does not
/// rewrite the neighbours of the key.
///
/// A delta is cumulative: it refers to the whole page and never to another delta. So a node is read
/// from two pages at most.
///
/// A busy node is copied while a checkpoint is still writing it. If that page turns out to be
/// whole, it is the better base. So the copy also counts its changes since then, until [#resolved]
/// knows.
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

  /// Older than every file, so a node with this base is written whole.
  private static final Base NO_BASE = new Base(-1, -1, 0, 0);

  /// Tells the copies of a node where a checkpoint has written it whole. They must not refer to the
  /// node itself, which would stay in memory.
  static final class WholePage {
    /// Null until the page is durable. A thread that still sees null keeps the older base.
    private @Nullable Delta unchanged;

    void durable(StoredNode at) {
      unchanged = new Delta(at);
    }
  }

  private record Pending(WholePage page, Delta since) {}

  private final Base base;
  private @Nullable Pending pending;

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
    Delta copy = new Delta(base, obsoleteFrom, changes.clone());
    copy.pending = pending == null ? null : new Pending(pending.page, pending.since.copy());
    return copy;
  }

  /// Begins to count the changes since a page that a checkpoint may be writing.
  ///
  /// @param delta of a new copy of that node
  static Delta awaiting(WholePage page, @Nullable Delta delta) {
    Delta awaiting = delta == null ? new Delta(NO_BASE) : delta;
    awaiting.pending = new Pending(page, new Delta(NO_BASE));
    return awaiting;
  }

  /// The difference to the newest whole page that is durable. The caller must not change it.
  Delta resolved() {
    if (pending == null) {
      return this;
    }
    Delta newer = pending.page.unchanged;
    return newer == null ? this : new Delta(newer.base, newer.obsoleteFrom, pending.since.changes);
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
    return ++changes[at] < Byte.MAX_VALUE && (pending == null || pending.since.addVersion(at));
  }

  /// @param size the number of keys before
  void insertKey(int at, int size) {
    System.arraycopy(changes, at, changes, at + 1, size - at);
    changes[at] = 0;
    if (pending != null) {
      pending.since.insertKey(at, size);
    }
  }

  void replaceChild(int at) {
    changes[at] = 1;
    if (pending != null) {
      pending.since.replaceChild(at);
    }
  }
}
