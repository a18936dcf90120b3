package io.quorate.kv.mvcc;

import java.util.List;

/// Where a compaction continues: a bound of the tree. To find a long one, tails in files have to be
/// compared. The writer of the tree does not wait for that; [ColdNodes] tells it the results.
public final class KeyPosition {
  /// The result of comparing a tail with that of the position.
  record Comparison(KeyTail tail, int order) {}

  private final NodeKey key;

  // Of the writer of the tree.
  private List<Comparison> known = List.of();
  private boolean needsFile;

  KeyPosition(NodeKey key) {
    this.key = key;
  }

  /// The position before all keys.
  public static KeyPosition first() {
    return new KeyPosition(NodeKey.EMPTY);
  }

  /// The child of a branch that has this position; negative if only a file can tell.
  int slotInMemory(Branch branch) {
    KeyTail own = key.tail();
    if (own == null) {
      return branch.slot(key.head());
    }
    needsFile = false;
    int slot = branch.slot(key.head(), tail -> compareInMemory(tail, own));
    return needsFile ? -1 : slot;
  }

  private int compareInMemory(KeyTail tail, KeyTail own) {
    for (Comparison each : known) {
      if (each.tail.equals(tail)) {
        return each.order;
      }
    }
    if (tail.isInMemory() && own.isInMemory()) {
      return tail.compare(own);
    }
    needsFile |= !tail.equals(own);
    return 0;
  }

  /// As [#slotInMemory], for any thread. May wait for a disk.
  ///
  /// @param made gets the comparisons, for [#learn]
  int slot(Branch branch, List<Comparison> made) {
    KeyTail own = key.tail();
    if (own == null) {
      return branch.slot(key.head());
    }
    return branch.slot(
        key.head(),
        tail -> {
          made.add(new Comparison(tail, tail.compare(own)));
          return made.getLast().order;
        });
  }

  void learn(List<Comparison> comparisons) {
    known = List.copyOf(comparisons);
  }
}
