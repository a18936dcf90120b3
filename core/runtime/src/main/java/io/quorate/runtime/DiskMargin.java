package io.quorate.runtime;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Tells whether a node's volume is nearly full. The node then takes only commands that free space.
/// These need room themselves: for a snapshot, and for the copies of state files that are mostly
/// obsolete. Thread-safe.
final class DiskMargin {
  /// One more segment of the log, and a copy of one state file.
  private static final long BYTES = 128 << 20;

  /// A small volume keeps this part of itself instead.
  private static final int PART = 4;

  /// A node writes much less than the margin in this time.
  private static final long CHECK_NANOS = 50_000_000;

  /// Empty if the system does not tell.
  private final Optional<FileStore> volume;

  private volatile long checkAt = System.nanoTime();
  private volatile boolean isReached;

  DiskMargin(Path directory) {
    this.volume = volume(directory);
    check();
  }

  private static Optional<FileStore> volume(Path directory) {
    try {
      return Optional.of(Files.getFileStore(directory));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  boolean isReached() {
    return isReached;
  }

  /// Asks the file system, unless that was just done. It may block, so the node's thread must not
  /// call this.
  void check() {
    long now = System.nanoTime();
    if (now - checkAt >= 0 && volume.isPresent()) {
      checkAt = now + CHECK_NANOS;
      try {
        long free = volume.get().getUsableSpace();
        isReached = free < BYTES && free < volume.get().getTotalSpace() / PART;
      } catch (IOException _) {
        isReached = false; // a write that fails tells the same
      }
    }
  }
}
