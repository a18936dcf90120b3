package io.quorate.kv.mvcc;

import org.jspecify.annotations.Nullable;

/// For a tree that is never written to files, so that only its writer changes anything.
final class NoPaging implements Paging {
  private boolean isPinned;

  private static final class Ref extends NodeRef {
    private @Nullable Node node;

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
  public boolean isPinned() {
    return isPinned;
  }

  @Override
  public void pin() {
    isPinned = true;
  }
}
