package io.quorate.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.NodeLoop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundThreadsTest {
  private volatile boolean isOver;

  private boolean compute() {
    while (!isOver) {
      Thread.onSpinWait();
    }
    return true;
  }

  /// Neither other works nor virtual threads of the same process wait for it.
  @Test
  void long_work_does_not_keep_all_processors() throws InterruptedException {
    int processors = Runtime.getRuntime().availableProcessors();
    CountDownLatch ended = new CountDownLatch(processors);
    try (NodeLoop loop = NodeLoop.start("node");
        ExecutorService pool = BackgroundThreads.newPool()) {
      BackgroundThreads background = new BackgroundThreads(pool, loop, _ -> {});
      try {
        for (int i = 0; i < processors; i++) {
          background.run(this::compute, _ -> ended.countDown());
        }
        CountDownLatch others = new CountDownLatch(2);
        background.run(() -> true, _ -> others.countDown());
        Thread.startVirtualThread(others::countDown);
        assertThat(others.await(20, TimeUnit.SECONDS)).isTrue();
      } finally {
        isOver = true;
      }
      ended.await();
    }
  }

  /// For example, the limit for all processes of a container is reached.
  @Test
  void work_waits_while_no_thread_can_be_started() throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    try (NodeLoop loop = NodeLoop.start("node");
        ExecutorService pool = new FullPool()) {
      new BackgroundThreads(pool, loop, _ -> {}).run(() -> true, _ -> ended.countDown());
      assertThat(ended.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }

  private static final class FullPool extends ThreadPoolExecutor {
    private int refused;

    FullPool() {
      super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    }

    @Override
    public void execute(Runnable work) {
      if (refused < 2) {
        refused++;
        throw new OutOfMemoryError("unable to create native thread");
      }
      super.execute(work);
    }
  }
}
