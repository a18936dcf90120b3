package io.quorate.kv.mvcc;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [TreePage] that is in memory, in a file, or both. All copies of its parent share this object,
/// so they all see when the node is written or evicted.
///
/// Only nodes of views are written, and those never change. So any thread may read one again, and
/// two copies of it in memory do no harm. `page` and `stored` are volatile, so that the writer,
/// readers, snapshots and the cache see their changes in one order.
public final class NodeRef implements Evictable {
  /// What refers to a node in a file takes about so much memory.
  static final int MEMORY = 96;

  /// How a reader uses the cache.
  enum Access {
    LOOKUP,
    SCAN,
    ONCE
  }

  /// Null until the page enters a cache.
  private @Nullable Usage usage;

  private boolean isReplaced;

  private volatile @Nullable TreePage page;
  private volatile @Nullable StoredNode stored;

  /// A reference without a page yet.
  NodeRef() {}

  /// A reference to a page in a file.
  NodeRef(StoredNode stored) {
    this.stored = stored;
  }

  @Nullable TreePage ifInMemory() {
    return page;
  }

  void setPage(@Nullable TreePage inMemory) {
    page = inMemory;
  }

  /// Null if the node was never written.
  public @Nullable StoredNode stored() {
    return stored;
  }

  /// Returns the node, from its file if necessary.
  Node get(Access access) {
    return (Node) page(access);
  }

  /// As [#get], for any page.
  TreePage page(Access access) {
    TreePage known = access == Access.LOOKUP ? lookUpInMemory() : ifInMemory();
    return known == null ? read(access) : known;
  }

  /// As [#ifInMemory], and tells the cache that the page is in use.
  @Nullable TreePage lookUpInMemory() {
    TreePage known = ifInMemory();
    Usage cached = usage;
    if (known != null && cached != null && !cached.wasRead) {
      cached.wasRead = true;
    }
    return known;
  }

  private TreePage read(Access access) {
    StoredNode from = Objects.requireNonNull(stored());
    TreePage read = NodePages.read(from, this);
    if (access != Access.ONCE && from.file().hasRoom(access == Access.SCAN)) {
      keep(read, from);
    }
    return read;
  }

  /// Keeps a node that was read in memory, unless it has moved to another file meanwhile: its
  /// children would keep the old files open.
  void keep(TreePage read, StoredNode from) {
    if (ifInMemory() == null) {
      setPage(read);
      if (from.equals(stored())) {
        enterCache(read, from);
      } else {
        setPage(null);
      }
    }
  }

  /// The node is durable at a new place.
  ///
  /// @param refersToFiles whether the page has children or tails
  /// @param updated the copy in memory in which these have learnt their places, if there is one
  void written(StoredNode at, boolean refersToFiles, @Nullable TreePage updated) {
    boolean wasStored = stored() != null;
    stored = at;
    TreePage known = ifInMemory();
    if (refersToFiles && (known == null || known != updated)) {
      markStale();
      setPage(null);
    } else if (!wasStored && known != null && !isReplaced) {
      enterCache(known, at);
    }
  }

  /// The tree has a changed copy of the node. Views can read it from its file.
  ///
  /// @return whether it stays in memory as long as a view has it
  boolean replaced() {
    isReplaced = true;
    markStale();
    if (stored() == null) {
      return true;
    }
    if (ifInMemory() instanceof Leaf) {
      setPage(null);
    }
    return false;
  }

  boolean mayHaveObsolete(long revision) {
    StoredNode at = stored();
    return at == null || at.obsoleteFrom() <= revision;
  }

  boolean mayHaveLeases() {
    StoredNode at = stored();
    return at == null || at.hasLeases();
  }

  // ---- for the cache

  private void enterCache(TreePage page, StoredNode at) {
    Usage fresh = new Usage();
    fresh.isStale = isReplaced;
    usage = fresh;
    at.file().cache(this, page.memory() + Math.min(at.length(), Node.KEY_BYTES_MAX));
  }

  private void markStale() {
    Usage cached = usage;
    if (cached != null) {
      cached.isStale = true;
    }
  }

  @Override
  public Usage usage() {
    return Objects.requireNonNull(usage);
  }

  @Override
  public void evict() {
    setPage(null);
  }
}
