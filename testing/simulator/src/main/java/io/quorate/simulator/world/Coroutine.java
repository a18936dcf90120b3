package io.quorate.simulator.world;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Code that can be suspended and resumed. It runs in a thread of its own, but only while the
/// thread that has resumed it waits. A simulation is therefore as deterministic as with a single
/// thread.
///
/// The code must not be suspended while it holds a lock that another thread of the simulation
/// needs.
public final class Coroutine {
  private static final int IDLE_SECONDS = 1;
  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("coroutine-", 1).daemon().factory());

  private final Runnable code;
  private final Semaphore resumed = new Semaphore(0);
  private final Semaphore suspended = new Semaphore(0);
  private @Nullable Thread thread;
  private boolean over;
  private @Nullable Throwable thrown;

  public Coroutine(Runnable code) {
    this.code = code;
  }

  /// Runs the code until it is suspended or ends.
  ///
  /// @return whether it has ended
  /// @throws RuntimeException thrown by the code; errors are thrown as well
  public boolean resume() {
    if (thread == null) {
      THREADS.execute(this::run);
    } else {
      resumed.release();
    }
    suspended.acquireUninterruptibly();
    switch (thrown) {
      case null -> {}
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      default -> throw new IllegalStateException(thrown);
    }
    return over;
  }

  /// Suspends the calling code until it is resumed.
  public void suspend() {
    suspended.release();
    resumed.acquireUninterruptibly();
  }

  /// Whether it has started and not ended.
  public boolean isSuspended() {
    return thread != null && !over;
  }

  private void run() {
    thread = Thread.currentThread();
    try {
      code.run();
    } catch (Throwable e) {
      thrown = e;
    } finally {
      over = true;
      suspended.release();
    }
  }
}
