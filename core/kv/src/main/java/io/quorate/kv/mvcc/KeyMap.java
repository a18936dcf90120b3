package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.kv.RangeSize;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Read access to the keys, ordered by their unsigned bytes, and to the numbers of their versions.
///
/// A key whose newest version is a deletion is in the map but does not count as living. An empty
/// `end` means that a range has no end.
public abstract sealed class KeyMap permits KeyTree, KeyTreeView {

  KeyMap() {}

  abstract NodeRef rootRef();

  final Node root() {
    return rootRef().get(NodeRef.Access.LOOKUP);
  }

  /// Is called before a few keys at a time are visited. A view may end the visit with an exception.
  public void checkNotCancelled() {}

  /// Is called before a key is read or changed, where that takes memory for all of it.
  void beforeCopyOfKey(int length) {}

  /// Returns an immutable view of the current content.
  public abstract KeyTreeView view();

  /// Returns the newest version of `key`; null if the key is not in the map.
  public @Nullable Version get(Bytes key) {
    Node node = root();
    while (node instanceof Branch branch) {
      node = branch.child(branch.slot(key));
    }
    Leaf leaf = (Leaf) node;
    int at = leaf.find(key);
    return at >= 0 ? Version.newest(leaf, at) : null;
  }

  /// Returns the newest version of `key` if it is not a deletion, otherwise null.
  public final @Nullable Version living(Bytes key) {
    Version newest = get(key);
    return newest == null || newest.isDeletion() ? null : newest;
  }

  /// Whether a version is still needed.
  public final boolean contains(Bytes key, long revision, int sub) {
    Version newest = get(key);
    return newest != null && newest.find(revision, sub) != null;
  }

  /// Returns the number of living keys from `from` to `end`, exclusive, in logarithmic time.
  public final int count(Bytes from, Bytes end) {
    int before = end.isEmpty() ? root().live() : rank(end);
    return Math.max(0, before - rank(from));
  }

  /// Measures the living keys from `from` to `end`, exclusive, in logarithmic time.
  public final RangeSize size(Bytes from, Bytes end) {
    long before = end.isEmpty() ? root().valueBytes() : valueBytesBefore(end);
    return new RangeSize(count(from, end), Math.max(0, before - valueBytesBefore(from)));
  }

  /// Measures all living keys. Needs only the root.
  public final RangeSize size() {
    Node root = root();
    return new RangeSize(root.live(), root.valueBytes());
  }

  public final boolean hasRootInMemory() {
    return rootRef().ifInMemory() != null;
  }

  private long valueBytesBefore(Bytes key) {
    long bytes = 0;
    Node node = root();
    while (node instanceof Branch branch) {
      int slot = branch.slot(key);
      bytes += branch.valueBytesBefore(slot);
      node = branch.child(slot);
    }
    Leaf leaf = (Leaf) node;
    return bytes + leaf.valueBytesBefore(leaf.lowerBound(key));
  }

  /// Returns the number of living keys less than `key`.
  private int rank(Bytes key) {
    int rank = 0;
    Node node = root();
    while (node instanceof Branch branch) {
      int slot = branch.slot(key);
      rank += branch.liveBefore(slot);
      node = branch.child(slot);
    }
    Leaf leaf = (Leaf) node;
    return rank + leaf.liveBefore(leaf.lowerBound(key));
  }

  /// Visits the newest version of each key from `from` to `end`, exclusive, in order and including
  /// deletions, until `visitor` returns false.
  public final void visit(Bytes from, Bytes end, Predicate<Version> visitor) {
    visit(root(), from, end, (_, _) -> true, visitor);
  }

  /// As [#visit], but without deletions. Subtrees that contain only deletions are skipped.
  public final void visitLiving(Bytes from, Bytes end, Predicate<Version> visitor) {
    visit(
        root(),
        from,
        end,
        (branch, at) -> branch.live(at) > 0,
        newest -> newest.isDeletion() || visitor.test(newest));
  }

  /// As [#visit], from the last key to the first.
  ///
  /// @param onlyLiving whether subtrees that contain only deletions may be skipped
  public final void visitBackwards(
      Bytes from, Bytes end, boolean onlyLiving, Predicate<Version> visitor) {
    visitBackwards(root(), from, end, (branch, at) -> !onlyLiving || branch.live(at) > 0, visitor);
  }

  private boolean visitBackwards(
      Node node, Bytes from, Bytes end, Subtrees subtrees, Predicate<Version> visitor) {
    boolean more = true;
    switch (node) {
      case Leaf leaf -> {
        checkNotCancelled();
        int first = leaf.lowerBound(from);
        int last = (end.isEmpty() ? leaf.size() : leaf.lowerBound(end)) - 1;
        for (int i = last; more && i >= first; i--) {
          more = visitor.test(Version.newest(leaf, i));
        }
      }
      case Branch branch -> {
        int first = branch.slot(from);
        int last = end.isEmpty() ? branch.size() - 1 : branch.slot(end);
        for (int i = last; more && i >= first; i--) {
          more =
              !subtrees.contain(branch, i)
                  || visitBackwards(
                      branch.ref(i).get(NodeRef.Access.SCAN), from, end, subtrees, visitor);
        }
      }
    }
    return more;
  }

  /// Returns the first living key from `from` to `end`, exclusive; null if there is none.
  final @Nullable Bytes firstLiving(Bytes from, Bytes end) {
    @Nullable Bytes[] first = {null};
    visitLiving(
        from,
        end,
        version -> {
          beforeCopyOfKey(version.keyLength());
          first[0] = version.key();
          return false;
        });
    return first[0];
  }

  /// The first key that is greater than `key`.
  public static Bytes successor(Bytes key) {
    return Bytes.wrap(Arrays.copyOf(key.toArray(), key.length() + 1));
  }

  /// Visits the living keys from `from` on that have a lease, until `visitor` returns false.
  /// Subtrees in files that have none are not read.
  final void visitLeased(Bytes from, Predicate<Version> visitor) {
    visit(
        root(),
        from,
        Bytes.EMPTY,
        (branch, at) -> branch.ref(at).mayHaveLeases(),
        newest -> newest.isDeletion() || newest.lease() == 0 || visitor.test(newest));
  }

  /// Chooses the children that a visit enters.
  private interface Subtrees {
    boolean contain(Branch branch, int child);
  }

  private boolean visit(
      Node node, Bytes from, Bytes end, Subtrees subtrees, Predicate<Version> visitor) {
    return switch (node) {
      case Leaf leaf -> {
        checkNotCancelled();
        yield visitLeaf(leaf, from, end, visitor);
      }
      case Branch branch -> {
        boolean more = true;
        for (int i = branch.slot(from); more && i < branch.size(); i++) {
          more =
              !branch.beginsAfter(i, end)
                  && (!subtrees.contain(branch, i)
                      || visit(
                          branch.ref(i).get(NodeRef.Access.SCAN), from, end, subtrees, visitor));
        }
        yield more;
      }
    };
  }

  private static boolean visitLeaf(Leaf leaf, Bytes from, Bytes end, Predicate<Version> visitor) {
    int last = end.isEmpty() ? leaf.size() : leaf.lowerBound(end);
    for (int i = leaf.lowerBound(from); i < last; i++) {
      if (!visitor.test(Version.newest(leaf, i))) {
        return false;
      }
    }
    return last == leaf.size();
  }
}
