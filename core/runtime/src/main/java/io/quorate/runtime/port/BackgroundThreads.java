package io.quorate.runtime.port;

import io.quorate.net.NodeLoop;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Background work in production: it runs on other threads, and its result is handled on the
/// node's.
///
/// @param works executes the work, usually a [#newPool]
/// @param failed is told, on the node's thread, what the work or its completion has thrown.
///   Otherwise the loop would only log it, and the node would continue with an unfinished operation
public record BackgroundThreads(ExecutorService works, NodeLoop loop, Consumer<Throwable> failed)
    implements Ports.Background {
  private static final Duration RETRY = Duration.ofMillis(100);

  /// A thread for each work that runs.
  ///
  /// They are platform threads, because some works compute for seconds, and the system divides the
  /// processors among all of them. Virtual threads would occupy all carriers meanwhile. On one
  /// processor there is one carrier, for the whole process.
  public static ExecutorService newPool() {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            1,
            Integer.MAX_VALUE,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("background-", 0).daemon(true).factory());
    pool.prestartCoreThread(); // works can go on if the system allows no more threads later
    return pool;
  }

  @Override
  public <T> void run(Callable<T> work, Consumer<T> done) {
    start(() -> {
      try {
        T result = work.call();
        loop.execute(() -> end(done, result));
      } catch (Exception | Error e) {
        loop.execute(() -> failed.accept(e));
      }
    });
  }

  @Override
  public void pause(Consumer<Runnable> onNodeThread) {
    CountDownLatch resumed = new CountDownLatch(1);
    loop.execute(() -> end(onNodeThread, resumed::countDown));
    try {
      resumed.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("the node stops"));
    }
  }

  private void start(Runnable work) {
    try {
      works.execute(work);
    } catch (OutOfMemoryError _) { // the system allows no more threads
      loop.schedule(RETRY, () -> startUnlessStopped(work));
    }
  }

  private void startUnlessStopped(Runnable work) {
    if (!works.isShutdown()) {
      start(work);
    }
  }

  private <T> void end(Consumer<T> done, T result) {
    try {
      done.accept(result);
    } catch (RuntimeException | Error e) {
      failed.accept(e);
    }
  }
}
