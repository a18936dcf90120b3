package io.quorate.kv.mvcc;

import java.util.ArrayList;
import java.util.List;

/// The next nodes that a compaction has to change and that are only in files. Another thread reads
/// them, so that the writer of the tree does not wait for a disk.
public final class ColdNodes {
  private static final int NODES_MAX = 64;
  private static final int BYTES_MAX = 1 << 20;

  /// So many nodes in memory are passed at most.
  private static final int VISITS_MAX = 4096;

  private record Read(NodeRef ref, TreePage page, StoredNode from) {}

  private final KeyTreeView keys;
  private final KeyPosition from;
  private final long revision;
  private final List<Read> read = new ArrayList<>();
  private final List<KeyPosition.Comparison> comparisons = new ArrayList<>();
  private int visits;
  private long bytes;

  public ColdNodes(KeyTreeView keys, KeyPosition from, long revision) {
    this.keys = keys;
    this.from = from;
    this.revision = revision;
  }

  /// May wait for a disk.
  public ColdNodes read() {
    read(keys.rootRef(), true);
    return this;
  }

  /// @param hasPosition whether the page is on the path to `from`
  private void read(NodeRef ref, boolean hasPosition) {
    if (!ref.mayHaveObsolete(revision)
        || read.size() >= NODES_MAX
        || bytes > BYTES_MAX
        || ++visits > VISITS_MAX) {
      return;
    }
    switch ((Node) load(ref)) {
      case Branch branch -> {
        int first = hasPosition ? from.slot(branch, comparisons) : 0;
        for (int i = first; i < branch.size(); i++) {
          read(branch.ref(i), hasPosition && i == first);
        }
      }
      case Leaf leaf -> {
        for (int i = 0; i < leaf.size(); i++) {
          read(leaf.searchedRuns(i, revision));
        }
      }
    }
  }

  private void read(VersionRuns runs) {
    VersionRuns.Run run = runs.runAt(revision);
    if (run != null) {
      read(((VersionPage) load(run.ref())).runs);
    }
  }

  /// A parent is kept even if it is in memory: a second copy of it would have other references.
  private TreePage load(NodeRef ref) {
    StoredNode stored = ref.stored();
    TreePage page = ref.page(NodeRef.Access.ONCE);
    boolean isCold = ref.ifInMemory() == null;
    if (stored != null && (isCold || !(page instanceof Leaf leaf) || leaf.hasRuns())) {
      read.add(new Read(ref, page, stored));
      bytes += isCold ? page.memory() : 0;
    }
    return page;
  }

  /// Puts the nodes into the cache, even if that is full.
  ///
  /// @return how many steps a compaction may take to pass them
  public int keep() {
    from.learn(comparisons);
    read.forEach(each -> each.ref.keep(each.page, each.from));
    return Node.CAPACITY + 2 * read.size();
  }
}
