package io.quorate.wal.snapshot;

import java.util.List;
import java.util.Optional;

/// A snapshot that is durable in a [SnapshotStore].
///
/// @param index the last place of the group's log that it covers, from 1 up
/// @param bytes the length of its own file
/// @param files the state files that it needs besides
public record Snapshot(long group, long index, long bytes, List<FileReference> files) {
  public Snapshot {
    files = List.copyOf(files);
  }

  /// A snapshot without state files.
  public Snapshot(long group, long index, long bytes) {
    this(group, index, bytes, List.of());
  }

  /// The length of its own file and of all that it needs of state files.
  public long totalBytes() {
    return bytes + files.stream().mapToLong(FileReference::length).sum();
  }

  /// The state file that has the block at this offset; empty if it is in the snapshot's own file.
  public Optional<FileReference> fileAt(long offset) {
    long end = bytes;
    for (FileReference file : files) {
      long begin = end;
      end += file.length();
      if (offset >= begin && offset < end) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  String name() {
    return name(group, index);
  }

  static String name(long group, long index) {
    return "%016x-%016x%s".formatted(group, index, SnapshotStore.SUFFIX);
  }
}
