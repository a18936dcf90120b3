package io.quorate.store;

import io.quorate.kv.mvcc.Node;
import io.quorate.kv.mvcc.NodeRef;
import io.quorate.kv.mvcc.Paging;
import io.quorate.kv.mvcc.StoredNode;
import org.jspecify.annotations.Nullable;

/// The state of a tree of keys that the node's thread shares with snapshots, readers and the cache.
final class KeyPaging implements Paging {
  private volatile long written = -1;
  private volatile boolean isPinned;

  private static final class Ref extends NodeRef {
    private volatile @Nullable Node node;
    private volatile @Nullable StoredNode stored;

    @Override
    protected @Nullable Node ifInMemory() {
      return node;
    }

    @Override
    protected void setNode(@Nullable Node inMemory) {
      node = inMemory;
    }

    @Override
    public @Nullable StoredNode stored() {
      return stored;
    }

    @Override
    protected void setStored(StoredNode at) {
      stored = at;
    }

    @Override
    protected NodeRef another() {
      return new Ref();
    }
  }

  @Override
  public NodeRef newRef() {
    return new Ref();
  }

  @Override
  public long written() {
    return written;
  }

  @Override
  public void setWritten(long changed) {
    written = changed;
  }

  @Override
  public boolean isPinned() {
    return isPinned;
  }

  @Override
  public void pin() {
    isPinned = true;
  }
}
