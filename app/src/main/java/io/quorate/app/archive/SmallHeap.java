package io.quorate.app.archive;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Keeps the heap near what is alive. The serial collector lets its old generation grow to the
/// limit of the heap before it collects there, and blocks of an archive that outlive one young
/// collection would fill it. A lower limit would make the commands fail with large values or many
/// keys.
public final class SmallHeap {
  private static final long USED_BYTES_MIN = 64 << 20;
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private SmallHeap() {}

  /// Until the process ends.
  public static void keep() {
    Thread.ofPlatform().daemon().name("small-heap").start(SmallHeap::watch);
  }

  private static void watch() {
    long limit = USED_BYTES_MIN;
    while (true) {
      LockSupport.parkNanos(INTERVAL.toNanos());
      if (usedBytes() > limit) {
        System.gc();
        limit = USED_BYTES_MIN + 3 * usedBytes() / 2;
      }
    }
  }

  private static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
