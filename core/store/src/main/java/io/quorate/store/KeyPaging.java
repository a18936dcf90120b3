package io.quorate.store;

import io.quorate.kv.mvcc.NodeRef;
import io.quorate.kv.mvcc.Paging;
import io.quorate.kv.mvcc.StoredNode;
import io.quorate.kv.mvcc.TreePage;
import org.jspecify.annotations.Nullable;

/// The state of a tree of keys that the node's thread shares with snapshots, readers and the cache.
final class KeyPaging implements Paging {
  private volatile long written = -1;

  private static final class Ref extends NodeRef {
    private volatile @Nullable TreePage page;
    private volatile @Nullable StoredNode stored;

    @Override
    protected @Nullable TreePage ifInMemory() {
      return page;
    }

    @Override
    protected void setPage(@Nullable TreePage inMemory) {
      page = inMemory;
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
  public Paging another() {
    return new KeyPaging();
  }
}
