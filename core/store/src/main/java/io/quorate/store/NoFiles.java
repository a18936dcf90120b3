package io.quorate.store;

import io.quorate.runtime.StateFiles;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// For a store that no node hosts: it keeps everything in memory ([StoreOptions#IN_MEMORY]), except
/// for what it was restored from. Those files stay as they are.
final class NoFiles implements StateFiles {
  private static UnsupportedOperationException refusal() {
    return new UnsupportedOperationException("a store in memory has no files");
  }

  @Override
  public StateFile create() {
    throw refusal();
  }

  @Override
  public void release(StateFile file) {}

  @Override
  public <T> void background(Callable<T> work, Consumer<T> done) {
    throw refusal();
  }

  @Override
  public boolean damaged(StateFile file, IOException why) {
    return true;
  }
}
