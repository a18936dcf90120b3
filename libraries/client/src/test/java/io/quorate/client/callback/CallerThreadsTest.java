package io.quorate.client.callback;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class CallerThreadsTest {
  private static final int BLOCKED = 200;
  private static final int LATER = 40;

  /// Longer than the pause of the check, so that each callback can cause one.
  private static final int INTERVAL_MILLIS = 25;

  private final CallerThreads threads = new CallerThreads();

  @Test
  void later_callbacks_do_not_wake_all_threads_that_a_burst_has_left() throws Exception {
    long[] ids = blockAndRelease();
    long before = waits(ids);

    for (int i = 0; i < LATER; i++) {
      CompletableFuture.runAsync(() -> {}, threads).get(30, SECONDS);
      Thread.sleep(INTERVAL_MILLIS);
    }

    // The end of the burst wakes each thread a few times, and a callback wakes one.
    assertThat(waits(ids) - before).isLessThan(8 * BLOCKED + LATER);
  }

  /// Returns the ids of the threads that were blocked.
  @SuppressWarnings("deprecation") // Java 17 has no threadId
  private long[] blockAndRelease() throws InterruptedException {
    Set<Thread> blocked = ConcurrentHashMap.newKeySet();
    CountDownLatch begun = new CountDownLatch(BLOCKED);
    CompletableFuture<Void> release = new CompletableFuture<>();
    try {
      for (int i = 0; i < BLOCKED; i++) {
        threads.execute(() -> {
          blocked.add(Thread.currentThread());
          begun.countDown();
          release.join();
        });
      }
      assertThat(begun.await(30, SECONDS)).isTrue();
    } finally {
      release.complete(null);
    }
    return blocked.stream().mapToLong(Thread::getId).toArray();
  }

  private static long waits(long[] ids) {
    return Arrays.stream(ManagementFactory.getThreadMXBean().getThreadInfo(ids))
        .filter(Objects::nonNull)
        .mapToLong(ThreadInfo::getWaitedCount)
        .sum();
  }
}
