package io.quorate.wal.snapshot;

/// Names the beginning of a [StateFile].
///
/// @param number of the file. Numbers are a node's own: a copy on another node has another one
/// @param length in bytes
/// @param digest of its blocks
public record FileReference(long group, long number, long length, long digest) {
  /// The name of the file.
  public String name() {
    return StateFile.name(group, number);
  }

  /// Whether both name the same bytes.
  boolean hasContentOf(FileReference other) {
    return length == other.length && digest == other.digest;
  }

  FileReference withNumber(long other) {
    return new FileReference(group, other, length, digest);
  }
}
