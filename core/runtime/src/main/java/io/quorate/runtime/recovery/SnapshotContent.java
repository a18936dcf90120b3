package io.quorate.runtime.recovery;

import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.List;

/// Writes the state of a group as a snapshot.
public final class SnapshotContent {
  /// Longer snapshots have a copy only on a node without others. With state files they are mostly
  /// shorter than 2 MiB.
  private static final long COPIED_BYTES_MAX = 4 << 20;

  private SnapshotContent() {}

  /// @param complete whether the snapshot must not need state files
  /// @throws io.quorate.wal.DiskFullException if there is no room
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
            needed.isEmpty() ? view::writeTo : view::saveTo);
    if (needsCopy(written, metadata.head())) {
      store.copy(written);
    }
    return written;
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
