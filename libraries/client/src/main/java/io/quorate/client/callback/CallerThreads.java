package io.quorate.client.callback;

import io.quorate.client.timer.Timers;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Run what belongs to programs. A few threads are enough as long as it proceeds quickly. If they
/// block, whatever they wait for, others take over what has arrived.
final class CallerThreads implements Executor {
  private static final int THREADS = 8;
  private static final int THREADS_MAX = 10_000;

  /// While some work ends. More threads would not help if the processors are busy.
  private static final int PROCEEDING_MAX = 256;

  private static final int IDLE_SECONDS = 10;
  private static final Duration CHECK_PAUSE = Duration.ofMillis(20);

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          THREADS_MAX,
          THREADS_MAX,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          CallerThreads::daemon);

  private final AtomicBoolean isObserved = new AtomicBoolean();

  CallerThreads() {
    pool.setCorePoolSize(THREADS);
    pool.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "quorate-callbacks");
    thread.setDaemon(true);
    return thread;
  }

  /// @throws RuntimeException or an Error if no thread can be started
  @Override
  public void execute(Runnable work) {
    pool.execute(work);
    observe();
  }

  private void observe() {
    if (!pool.getQueue().isEmpty() && !isObserved.getAndSet(true)) {
      long completed = pool.getCompletedTaskCount();
      int waiting = pool.getQueue().size();
      var unused = Timers.after(CHECK_PAUSE, Runnable::run, () -> check(completed, waiting));
    }
  }

  /// @param completed what had been completed a moment ago
  /// @param waiting what had been in the queue then
  private void check(long completed, int waiting) {
    try {
      int threads = pool.getCorePoolSize();
      int max = pool.getCompletedTaskCount() == completed ? THREADS_MAX : PROCEEDING_MAX;
      if (pool.getQueue().isEmpty()) {
        // Even the same size would wake every idle thread, and begin its idle time again.
        if (threads != THREADS) {
          pool.setCorePoolSize(THREADS);
        }
      } else if (pool.getQueue().size() > waiting / 2 && threads < max) {
        pool.setCorePoolSize(Math.min(2 * threads, max));
      }
    } finally {
      isObserved.set(false);
      observe();
    }
  }
}
