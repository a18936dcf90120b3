package io.quorate.grpc.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// A number of bytes that counts towards a total, until it ends. Later changes are ignored, because
/// other threads may not know yet that it has ended. Thread-safe.
public final class MemoryReservation {
  private static final long GONE = Long.MIN_VALUE;

  private final LongConsumer whole;
  private final AtomicLong bytes = new AtomicLong();

  /// @param whole receives each change of the reserved bytes
  public MemoryReservation(LongConsumer whole) {
    this.whole = whole;
  }

  /// Adds or subtracts bytes.
  public void add(long change) {
    long before = bytes.get();
    while (before != GONE) {
      if (bytes.compareAndSet(before, before + change)) {
        whole.accept(change);
        return;
      }
      before = bytes.get();
    }
  }

  /// Releases all bytes permanently.
  public void end() {
    long rest = bytes.getAndSet(GONE);
    if (rest != GONE && rest != 0) {
      whole.accept(-rest);
    }
  }

  long bytes() {
    return Math.max(0, bytes.get());
  }
}
