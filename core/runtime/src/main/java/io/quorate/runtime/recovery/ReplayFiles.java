package io.quorate.runtime.recovery;

import io.quorate.bytes.InvariantViolation;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The files of a state machine that replays a log on one thread, and is discarded afterwards.
///
/// It writes its changed pages as in a node, so its memory does not depend on the commands. Other
/// background work, such as cleaning and repair, is never done.
final class ReplayFiles implements StateFiles {
  private final SnapshotStore store;
  private final long group;
  private final Queue<Runnable> writes = new ArrayDeque<>();

  ReplayFiles(SnapshotStore store, long group) {
    this.store = store;
    this.group = group;
  }

  @Override
  public StateFile create() throws IOException {
    return store.createFile(group);
  }

  @Override
  public void release(StateFile file) {}

  @Override
  public <T> void background(Callable<T> work, Consumer<T> done) {}

  @Override
  public <T> void write(Callable<T> work, Consumer<T> done) {
    writes.add(() -> done.accept(call(work)));
  }

  private static <T> T call(Callable<T> work) {
    try {
      return work.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /// To be called between commands.
  void finishWrites() {
    while (!writes.isEmpty()) {
      writes.remove().run();
    }
  }

  @Override
  public void pause(BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      InvariantViolation.unless(!writes.isEmpty(), "a command waits, but not for a write");
      writes.remove().run();
    }
  }

  /// Other members may have executed a command with the damaged part. So the command must fail,
  /// instead of having another result here.
  @Override
  public boolean damaged(StateFile file, IOException why) {
    return false;
  }

  /// Nobody else reads these files.
  @Override
  public ClusterVersion clusterVersion() {
    return ClusterVersion.LATEST;
  }
}
