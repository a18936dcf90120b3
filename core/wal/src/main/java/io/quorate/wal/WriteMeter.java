package io.quorate.wal;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// Counts writes, their bytes and the time until each was durable. Any thread may count and read,
/// without locks. The numbers are exact while nothing is written.
public final class WriteMeter {
  private static final int BATCHES = 0;
  private static final int BYTES = 1;
  private static final int NANOS = 2;
  private static final int FIRST_BUCKET = 3;

  private final AtomicLongArray counts =
      new AtomicLongArray(FIRST_BUCKET + WriteStatistics.BUCKETS);

  public WriteMeter() {}

  public void wrote(long bytes, long nanos) {
    add(BATCHES, 1);
    add(BYTES, bytes);
    add(NANOS, nanos);
    add(FIRST_BUCKET + WriteStatistics.bucket(nanos), 1);
  }

  private void add(int position, long amount) {
    counts.getAndAdd(position, amount);
  }

  public WriteStatistics read() {
    List<Long> buckets =
        IntStream.range(FIRST_BUCKET, counts.length()).mapToObj(counts::getOpaque).toList();
    return new WriteStatistics(
        counts.getOpaque(BATCHES), counts.getOpaque(BYTES), counts.getOpaque(NANOS), buckets);
  }
}
