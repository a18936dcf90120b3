package io.quorate.wal.snapshot;

import java.io.IOException;

/// A file of a snapshot, or a block of one, is not what was written.
public class DamagedSnapshotException extends IOException {
  private static final long serialVersionUID = 1;

  public DamagedSnapshotException(String file, long offset, String what) {
    super("%s is damaged at byte %d: %s".formatted(file, offset, what));
  }

  /// Whether the disk has refused to read, which may pass. Otherwise it has returned wrong bytes.
  public boolean isUnreadable() {
    return getCause() != null;
  }
}
