package io.quorate.wal;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Measures how long operations of one kind take, including those that have not ended. It measures
/// nothing before the first [#sample]. Any thread may run operations, and one takes samples.
public final class OperationMeter {
  /// The operations since the previous sample.
  ///
  /// @param longestNanos of those that have ended or are still running
  /// @param count of those that have ended
  public record Sample(long longestNanos, long count, long bytes) {}

  /// An operation that has begun.
  public static final class Operation {
    private static final Operation UNMEASURED = new Operation(0);

    private final long begunNanos;

    private Operation(long begunNanos) {
      this.begunNanos = begunNanos;
    }
  }

  private final long countedNanosMin;
  private final Set<Operation> running = ConcurrentHashMap.newKeySet();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /// A clock may refer to its node. An open file refers to this meter, and is closed only when that
  /// node has been collected, so a strong reference would keep both for ever.
  private volatile WeakReference<LongSupplier> clock = new WeakReference<>(null);

  /// @param countedMin shorter operations are left out of counts and bytes
  public OperationMeter(Duration countedMin) {
    this.countedNanosMin = countedMin.toNanos();
  }

  public Operation begin() {
    LongSupplier time = clock.get();
    if (time == null) {
      return Operation.UNMEASURED;
    }
    Operation operation = new Operation(time.getAsLong());
    running.add(operation);
    return operation;
  }

  /// @param length the bytes that the operation has read or written
  public void end(Operation operation, long length) {
    LongSupplier time = clock.get();
    if (time != null && running.remove(operation)) {
      long nanos = time.getAsLong() - operation.begunNanos;
      longestNanos.accumulateAndGet(nanos, Math::max);
      if (nanos >= countedNanosMin) {
        count.incrementAndGet();
        bytes.addAndGet(length);
      }
    }
  }

  /// @param nanoTime a clock that any thread may read; the same object for all samples. The meter
  ///   measures as long as the caller keeps it
  public Sample sample(LongSupplier nanoTime) {
    clock = new WeakReference<>(nanoTime);
    long now = nanoTime.getAsLong();
    long longest = longestNanos.getAndSet(0);
    for (Operation operation : running) {
      longest = Math.max(longest, now - operation.begunNanos);
    }
    return new Sample(longest, count.getAndSet(0), bytes.getAndSet(0));
  }
}
