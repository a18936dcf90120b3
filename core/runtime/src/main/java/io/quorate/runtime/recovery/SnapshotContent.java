package io.quorate.runtime.recovery;

import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the state of a group as a snapshot.
public final class SnapshotContent {
  /// Longer snapshots have a copy only on a node without others. With state files they are mostly
  /// shorter than 2 MiB.
  private static final long COPIED_BYTES_MAX = 4 << 20;

  private SnapshotContent() {}

  /// @param complete whether the snapshot must not need state files
  /// @throws io.quorate.wal.DiskFullException if there is no room
  /// @throws SaveFailedException if the state machine fails for a reason of its own
  public static Snapshot write(
      SnapshotStore store,
      long group,
      SnapshotMetadata metadata,
      StateMachine.View view,
      boolean complete)
      throws IOException {
    List<StateFile.Part> needed = complete ? List.of() : view.files();
    Snapshot written =
        store.write(
            group,
            metadata.head().index(),
            metadata.encode(),
            needed,
            out -> save(needed.isEmpty() ? view::writeTo : view::saveTo, out));
    if (needsCopy(written, metadata.head())) {
      store.copy(written);
    }
    return written;
  }

  /// A state machine may wrap or swallow a failure of the disk, so the stream remembers it.
  private static void save(SnapshotStore.Content state, OutputStream file) throws IOException {
    WatchedStream out = new WatchedStream(file);
    try {
      state.writeTo(out);
    } catch (IOException e) {
      throw out.blame(e);
    } catch (UncheckedIOException e) {
      throw out.blame(Objects.requireNonNull(e.getCause()));
    }
    if (out.failure != null) {
      throw out.failure;
    }
  }

  /// Does not close the file, which the store finishes.
  private static final class WatchedStream extends OutputStream {
    private final OutputStream file;
    private @Nullable IOException failure;

    WatchedStream(OutputStream file) {
      this.file = file;
    }

    IOException blame(IOException thrown) {
      if (failure != null) {
        return failure;
      }
      return thrown instanceof DamagedSnapshotException ? thrown : new SaveFailedException(thrown);
    }

    @Override
    public void write(int value) throws IOException {
      try {
        file.write(value);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        file.write(bytes, offset, length);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }
  }

  /// Whether to store the snapshot's own file twice. Nothing else can replace a damaged one if the
  /// group has no other member. If it has, a copy only saves a fetch, which is not worth a second
  /// write of a whole state without files.
  public static boolean needsCopy(Snapshot stored, SnapshotHead head) {
    return !isLong(stored) || head.configuration().members().size() == 1;
  }

  public static boolean isLong(Snapshot stored) {
    return stored.bytes() > COPIED_BYTES_MAX;
  }
}
