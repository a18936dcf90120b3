package io.quorate.wal;

import java.util.List;

/// What was written since the start, in batches. After a batch everything before it is durable.
///
/// @param nanoTime the total time of all batches, in nanoseconds
/// @param buckets a histogram: the number of batches that took at most [#boundNanos] of the bucket
///   and more than that of the bucket before
public record WriteStatistics(long batches, long bytes, long nanoTime, List<Long> buckets) {
  static final int BUCKETS = 19;

  /// The upper bound of the first bucket; each further bound is twice the one before.
  private static final long SHORTEST_NANOS = 62_500;

  public WriteStatistics {
    buckets = List.copyOf(buckets);
  }

  /// The upper bound of a bucket in nanoseconds: 62.5 us, 125 us and so on to 8.192 s, and
  /// [Long#MAX_VALUE] for the last.
  public static long boundNanos(int bucket) {
    return bucket == BUCKETS - 1 ? Long.MAX_VALUE : SHORTEST_NANOS << bucket;
  }

  static int bucket(long nanos) {
    long rest = Math.max(0, nanos - 1) / SHORTEST_NANOS;
    return Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(rest));
  }
}
