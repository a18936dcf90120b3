package io.quorate.migrate;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Interrupts the present thread when the process is asked to end, and then lets it end its last
/// write.
final class InterruptOnExit implements AutoCloseable {
  private static final int LAST_WRITE_SECONDS = 10;

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook;

  InterruptOnExit() {
    Thread runner = Thread.currentThread();
    this.hook =
        new Thread(() -> {
          runner.interrupt();
          await();
        });
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void await() {
    try {
      var _ = ended.await(LAST_WRITE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    ended.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The process is ending.
    }
  }
}
