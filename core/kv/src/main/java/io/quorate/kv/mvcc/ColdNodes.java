package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The next nodes that a compaction has to change and that are only in files. Another thread reads
/// them, so that the writer of the tree does not wait for a disk.
public final class ColdNodes {
  private static final int NODES_MAX = 64;

  /// So many nodes in memory are passed at most.
  private static final int VISITS_MAX = 4096;

  private record Read(NodeRef ref, Node node, StoredNode from) {}

  private final KeyTreeView keys;
  private final Bytes from;
  private final long revision;
  private final List<Read> read = new ArrayList<>();
  private int visits;

  public ColdNodes(KeyTreeView keys, Bytes from, long revision) {
    this.keys = keys;
    this.from = from;
    this.revision = revision;
  }

  /// May wait for a disk.
  public ColdNodes read() {
    read(keys.rootRef());
    return this;
  }

  private void read(NodeRef ref) {
    if (!ref.mayHaveObsolete(revision) || read.size() >= NODES_MAX || ++visits > VISITS_MAX) {
      return;
    }
    StoredNode stored = ref.stored();
    Node node = ref.get(NodeRef.Access.ONCE);
    if (stored != null && (node instanceof Branch || ref.ifInMemory() == null)) {
      read.add(new Read(ref, node, stored));
    }
    if (node instanceof Branch branch) {
      for (int i = branch.slot(from); i < branch.size(); i++) {
        read(branch.ref(i));
      }
    }
  }

  /// Puts the nodes into the cache, even if that is full.
  ///
  /// @return how many steps a compaction may take to pass them
  public int keep() {
    read.forEach(each -> each.ref.keep(each.node, each.from));
    return Node.CAPACITY + 2 * read.size();
  }
}
