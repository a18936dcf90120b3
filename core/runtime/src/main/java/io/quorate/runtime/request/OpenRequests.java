package io.quorate.runtime.request;

import io.quorate.protocol.InvariantViolation;
import java.util.concurrent.atomic.AtomicLong;

/// The number of open requests, and the bytes of their commands.
///
/// May be used by any thread.
public final class OpenRequests {
  /// One number holds both, the count above the bytes, so that a request costs one atomic step.
  private static final int COUNT_SHIFT = 40;

  private static final long ONE = 1L << COUNT_SHIFT;

  private final AtomicLong open = new AtomicLong();

  /// Returns what is open now, for [#isWithin].
  long enter(int bytes) {
    return open.addAndGet(ONE + bytes);
  }

  void leave(int bytes) {
    if (open.addAndGet(-ONE - bytes) < 0) {
      throw new InvariantViolation("more requests have ended than begun");
    }
  }

  static boolean isWithin(long open, long countMax, long bytesMax) {
    return open >> COUNT_SHIFT <= countMax && (open & (ONE - 1)) <= bytesMax;
  }
}
