package io.quorate.kv.mvcc;

import org.jspecify.annotations.Nullable;

/// For a tree that is never written to files, so that only its writer changes anything.
final class NoPaging implements Paging {
  private static final class Ref extends NodeRef {
    private @Nullable TreePage page;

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
      return null;
    }

    @Override
    protected void setStored(StoredNode at) {
      throw new IllegalStateException("this tree has no files");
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
    return -1;
  }

  @Override
  public void setWritten(long changed) {
    throw new IllegalStateException("this tree has no files");
  }

  @Override
  public Paging another() {
    return new NoPaging();
  }
}
