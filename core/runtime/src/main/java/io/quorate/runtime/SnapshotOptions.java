package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// When a replica takes a snapshot of its state, and how much of its log then stays.
///
/// A large state is not written for every few commands: if its last snapshot is larger than
/// `everyBytes`, the next one waits for as many bytes of log as that one had, up to four times
/// `everyBytes`.
///
/// @param everyBytes after so many bytes of commands the next snapshot is taken
/// @param everyCommands after so many commands the next snapshot is taken
/// @param keptBytes how many bytes of commands stay in the log although a snapshot covers them, for
///   members that are behind
/// @param keptCommands how many of these commands stay at most
/// @param segmentsMax a group drops its entries in older segments of the node's log, with a
///   snapshot if necessary; it keeps four times as many segments while a member is behind
/// @param fetchBytesPerSecond how fast a node fetches snapshots at most, of all its groups together
/// @param memoryBytesMax about how much memory the logs of all groups may take. Applied entries are
///   only on the disk, and a replica that cannot apply its entries takes no more. A start needs up
///   to four times as much for a moment
@API(status = STABLE)
public record SnapshotOptions(
    long everyBytes,
    long everyCommands,
    long keptBytes,
    long keptCommands,
    int segmentsMax,
    long fetchBytesPerSecond,
    long memoryBytesMax) {
  /// About how many bytes an entry takes in memory besides its command.
  public static final int ENTRY_OVERHEAD = 128;

  public static final SnapshotOptions DEFAULT =
      new SnapshotOptions(64 << 20, Long.MAX_VALUE, 32 << 20, Long.MAX_VALUE, 8, 128 << 20);

  /// Without a limit for the memory.
  public SnapshotOptions(
      long everyBytes,
      long everyCommands,
      long keptBytes,
      long keptCommands,
      int segmentsMax,
      long fetchBytesPerSecond) {
    this(
        everyBytes,
        everyCommands,
        keptBytes,
        keptCommands,
        segmentsMax,
        fetchBytesPerSecond,
        Long.MAX_VALUE);
  }

  public SnapshotOptions {
    if (everyBytes < 1 || everyCommands < 1 || segmentsMax < 1 || fetchBytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "everyBytes, everyCommands, segmentsMax and fetchBytesPerSecond must be positive:"
              + " %d, %d, %d, %d"
                  .formatted(everyBytes, everyCommands, segmentsMax, fetchBytesPerSecond));
    }
    if (keptBytes < 0 || keptCommands < 0) {
      throw new IllegalArgumentException(
          "keptBytes and keptCommands must not be negative: %d, %d"
              .formatted(keptBytes, keptCommands));
    }
    if (memoryBytesMax < 1) {
      throw new IllegalArgumentException("memoryBytesMax must be positive: " + memoryBytesMax);
    }
  }

  /// With a snapshot after at most so many commands.
  public SnapshotOptions withEveryCommands(long count) {
    return new SnapshotOptions(
        everyBytes,
        count,
        keptBytes,
        keptCommands,
        segmentsMax,
        fetchBytesPerSecond,
        memoryBytesMax);
  }

  /// With at most so many commands that stay in the log.
  public SnapshotOptions withKeptCommands(long count) {
    return new SnapshotOptions(
        everyBytes,
        everyCommands,
        keptBytes,
        count,
        segmentsMax,
        fetchBytesPerSecond,
        memoryBytesMax);
  }

  /// With another limit for fetching.
  public SnapshotOptions withFetchBytesPerSecond(long bytes) {
    return new SnapshotOptions(
        everyBytes, everyCommands, keptBytes, keptCommands, segmentsMax, bytes, memoryBytesMax);
  }

  /// With a limit for the memory of all logs. Snapshots are taken so often that a start can hold
  /// the entries after them.
  public SnapshotOptions withMemoryBytesMax(long bytes) {
    long part = Math.max(1, bytes / 4);
    return new SnapshotOptions(
        Math.min(everyBytes, part),
        everyCommands,
        keptBytes,
        keptCommands,
        segmentsMax,
        fetchBytesPerSecond,
        bytes);
  }

  /// The bytes of log after which a snapshot follows one of this size.
  public long bytesAfter(long snapshotBytes) {
    return Math.max(everyBytes, Math.min(snapshotBytes, 4 * everyBytes));
  }
}
