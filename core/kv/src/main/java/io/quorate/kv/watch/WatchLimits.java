package io.quorate.kv.watch;

/// How much memory the events of one revision may take while they are delivered.
///
/// @param partBytes up to about this size, the events for all watchers are collected at once. Parts
///   have this size, too
/// @param messageBytesMax limit for clients that do not accept parts
public record WatchLimits(long partBytes, long messageBytesMax) {
  private static final long PART_BYTES = 1 << 20;

  public WatchLimits(long messageBytesMax) {
    this(PART_BYTES, messageBytesMax);
  }

  /// Allows messages of any length that can be encoded.
  public static final WatchLimits DEFAULT = new WatchLimits(Integer.MAX_VALUE);
}
