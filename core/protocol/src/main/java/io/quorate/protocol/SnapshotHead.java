package io.quorate.protocol;

/// What a protocol has to know about a snapshot. The snapshot holds the state after the entry at
/// `index`, which is committed.
///
/// @param epoch the epoch of that entry
/// @param configurationIndex the entry that holds the configuration, or a later one that follows it
///   while it is in force; not after `index`
/// @param configuration the members as of that entry
public record SnapshotHead(
    long epoch, long index, long configurationIndex, Configuration configuration) {
  /// For Raft, which does not need the index of the configuration.
  public SnapshotHead(long epoch, long index, Configuration configuration) {
    this(epoch, index, index, configuration);
  }

  @Override
  public String toString() {
    return "snapshot at %d/%d".formatted(epoch, index);
  }
}
