package io.quorate.net;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The round-trip times of a peer, measured every few seconds. They include the time that a ping
/// waits behind other frames.
///
/// @param nanoTime the sum of all round-trip times, in nanoseconds
/// @param buckets a histogram: the number of times of at most [#boundNanos] of the bucket and more
///   than that of the bucket before
public record RoundTrips(long nanoTime, List<Long> buckets) {
  private static final int BUCKETS = 17;
  private static final long SHORTEST_NANOS = 100_000;

  static final RoundTrips NONE = new RoundTrips(0, Collections.nCopies(BUCKETS, 0L));

  public RoundTrips {
    buckets = List.copyOf(buckets);
  }

  /// The upper bound of a bucket in nanoseconds: 0.1 ms, 0.2 ms and so on to 3.2768 s, and
  /// [Long#MAX_VALUE] for the last.
  public static long boundNanos(int bucket) {
    return bucket == BUCKETS - 1 ? Long.MAX_VALUE : SHORTEST_NANOS << bucket;
  }

  /// A copy with one more time.
  RoundTrips and(long took) {
    int bucket = 0;
    while (took > boundNanos(bucket)) {
      bucket++;
    }
    List<Long> more = new ArrayList<>(buckets);
    more.set(bucket, more.get(bucket) + 1);
    return new RoundTrips(nanoTime + took, more);
  }
}
