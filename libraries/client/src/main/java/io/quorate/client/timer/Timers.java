package io.quorate.client.timer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs tasks later, on a thread of their own. On Java's thread for the timeouts of futures, a
/// callback of any program in this process could block them, and no lease would be renewed.
public final class Timers {
  private static final int IDLE_SECONDS = 10;

  private static final ScheduledThreadPoolExecutor THREAD =
      new ScheduledThreadPoolExecutor(1, Timers::daemon);

  static {
    THREAD.setRemoveOnCancelPolicy(true);
    THREAD.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    THREAD.allowCoreThreadTimeOut(true);
  }

  private Timers() {}

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "quorate-timers");
    thread.setDaemon(true);
    return thread;
  }

  /// Hands a task to an executor after a delay.
  ///
  /// @param task must not block
  /// @return cancels the task when it is cancelled
  public static CompletableFuture<Void> after(Duration delay, Executor executor, Runnable task) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    var unused = timer.thenRun(() -> executor.execute(task));
    Future<?> end =
        THREAD.schedule(
            () -> timer.complete(null), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    var unusedCancellation = timer.whenComplete((nothing, error) -> end.cancel(false));
    return timer;
  }
}
