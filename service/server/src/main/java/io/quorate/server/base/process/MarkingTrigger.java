package io.quorate.server.base.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;

/// Starts G1's concurrent marking when the old generation has grown by a share of its live data.
///
/// G1's own threshold is a share of the committed heap. A server without a memory budget commits
/// little more than it uses, so with much data G1 would mark without a pause, and with little data
/// it would keep more garbage than data. The launcher turns that threshold off for such a server,
/// and sets [#PROPERTY].
public final class MarkingTrigger {
  private static final String PROPERTY = "quorate.startsMarking";

  /// A marking has a fixed cost, for classes and compiled code.
  static final long GROWTH_BYTES_MIN = 6 << 20;

  /// Up to this amount, garbage may be half of the live data. Beyond it, the share is a quarter.
  private static final long CHEAP_GROWTH_BYTES = 24 << 20;

  /// A weak reference that is promoted at once misses the young collections.
  private static final long WAIT_MILLIS_MAX = 500;

  private final long heapBytesMax;

  /// The smallest size of the old generation since the last marking began.
  private long liveBytes;

  MarkingTrigger(long heapBytesMax) {
    this.heapBytesMax = heapBytesMax;
  }

  /// Starts the thread, if the launcher has asked for it and the collector is G1.
  public static void startIfRequested() {
    if (Boolean.getBoolean(PROPERTY)) {
      Thread.ofPlatform().name("marking").daemon(true).start(MarkingTrigger::run);
    }
  }

  private static void run() {
    ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals("G1 Old Gen"))
        .forEach(new MarkingTrigger(Runtime.getRuntime().maxMemory())::follow);
  }

  private void follow(MemoryPoolMXBean oldGeneration) {
    try {
      while (true) {
        awaitCollection();
        if (observe(oldGeneration.getUsage().getUsed())) {
          System.gc();
        }
      }
    } catch (InterruptedException _) {
      // This thread is never interrupted.
    }
  }

  private static void awaitCollection() throws InterruptedException {
    ReferenceQueue<Object> cleared = new ReferenceQueue<>();
    WeakReference<Object> sentinel = new WeakReference<>(new Object(), cleared);
    try {
      var _ = cleared.remove(WAIT_MILLIS_MAX);
    } finally {
      Reference.reachabilityFence(sentinel);
    }
  }

  /// Records the size of the old generation. Near the heap's limit, garbage may only take a quarter
  /// of the free space: the marking has to end before the rest is used.
  ///
  /// @return whether a marking must begin
  boolean observe(long oldBytes) {
    liveBytes = Math.min(liveBytes, oldBytes);
    long share =
        Math.max(Math.clamp(liveBytes / 2, GROWTH_BYTES_MIN, CHEAP_GROWTH_BYTES), liveBytes / 4);
    long growthMax = Math.min(share, (heapBytesMax - liveBytes) / 4);
    if (oldBytes - liveBytes <= growthMax) {
      return false;
    }
    liveBytes = oldBytes;
    return true;
  }
}
