package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.MalformedSnapshotException;
import java.util.ArrayList;
import java.util.List;

/// The nodes of a [KeyTree] as pages of a file.
///
/// ```
/// leaf   = 1, keys as in [KeyPages]
/// branch = 2, first child, then for each other child: its lower bound as a key of [KeyPages], child
/// child  = living keys, length of their values, number of the oldest file of its subtree,
///          how much higher that of its own file is, offset, length, length of the pages below it,
///          revision from which a compaction drops something (0 for none), whether it has leases (u8)
/// ```
///
/// All other numbers are varints.
final class NodePages {
  private static final int LEAF = 1;
  private static final int BRANCH = 2;

  private NodePages() {}

  static void encode(Leaf leaf, Encoder out) {
    out.u8(LEAF);
    Bytes last = Bytes.EMPTY;
    for (int i = 0; i < leaf.size(); i++) {
      Bytes key = leaf.key(i);
      KeyPages.encode(out, last, key, Version.newest(leaf, i));
      last = key;
    }
  }

  static void encode(Branch branch, List<StoredNode> children, Encoder out) {
    out.u8(BRANCH);
    for (int i = 0; i < branch.size(); i++) {
      if (i > 0) {
        KeyPages.encodeKey(out, i == 1 ? Bytes.EMPTY : branch.bound(i - 1), branch.bound(i));
      }
      children.get(i).encode(out.varint(branch.live(i)).varint(branch.valueBytes(i)));
    }
  }

  /// @param ref stands for the node
  static Node decode(Bytes page, StoredNode at, NodeRef ref) {
    Decoder<MalformedSnapshotException> in = Decoder.of(page, MalformedSnapshotException::new);
    try {
      int kind = in.u8();
      return switch (kind) {
        case LEAF -> leaf(in, ref);
        case BRANCH -> branch(in, at.files(), ref);
        default -> throw in.malformed("unknown kind of node %d".formatted(kind));
      };
    } catch (MalformedSnapshotException e) {
      throw new IllegalStateException("%s at byte %d: %s".formatted(at.file(), at.offset(), e), e);
    }
  }

  private static Leaf leaf(Decoder<MalformedSnapshotException> in, NodeRef ref)
      throws MalformedSnapshotException {
    List<KeyPages.Entry> entries = new ArrayList<>(Node.CAPACITY);
    while (!in.atEnd()) {
      entries.add(KeyPages.decode(in, entries.isEmpty() ? Bytes.EMPTY : entries.getLast().key()));
    }
    return Leaf.of(entries, ref);
  }

  private static Branch branch(
      Decoder<MalformedSnapshotException> in, List<NodeFile> files, NodeRef ref)
      throws MalformedSnapshotException {
    Branch branch = Branch.stored(ref);
    Bytes bound = Bytes.EMPTY;
    while (!in.atEnd()) {
      bound = branch.size() == 0 ? bound : KeyPages.decodeKey(in, bound);
      int live = Math.toIntExact(in.varint());
      long valueBytes = in.varint();
      branch.add(bound, ref.another().to(StoredNode.decode(in, files)), live, valueBytes);
    }
    return branch;
  }
}
