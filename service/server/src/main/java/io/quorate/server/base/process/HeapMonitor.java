package io.quorate.server.base.process;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Detects that the server spends nearly all its time on garbage collection because its heap is
/// full. In this state the JVM throws no [OutOfMemoryError] as long as a few bytes are free, and
/// clients would wait for ever.
///
/// Several intervals in a row are required, because one interval can look the same if the process
/// was paused during a collection.
final class HeapMonitor {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final int INTERVALS = 5;
  private static final double COLLECTING = 0.8;
  private static final double FULL = 0.9;

  private long lastMillis;
  private long lastCollecting;
  private int fullIntervals;

  /// Must be called after each [#INTERVAL].
  ///
  /// @param millis monotonic time
  /// @param collecting total time spent on garbage collection, in milliseconds
  /// @param full used fraction of the heap
  /// @return whether the server should stop
  boolean shouldStop(long millis, long collecting, double full) {
    boolean mostlyCollecting = collecting - lastCollecting > COLLECTING * (millis - lastMillis);
    fullIntervals = mostlyCollecting && full > FULL ? fullIntervals + 1 : 0;
    lastMillis = millis;
    lastCollecting = collecting;
    return fullIntervals >= INTERVALS;
  }

  /// Returns when the server should stop.
  void run() throws InterruptedException {
    Runtime heap = Runtime.getRuntime();
    do {
      Thread.sleep(INTERVAL);
    } while (!shouldStop(
        System.nanoTime() / 1_000_000,
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(GarbageCollectorMXBean::getCollectionTime)
            .sum(),
        (double) (heap.totalMemory() - heap.freeMemory()) / heap.maxMemory()));
  }
}
