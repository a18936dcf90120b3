package io.quorate.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.NodeLoop;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BlockedThreadTest {
  private final CountDownLatch began = new CountDownLatch(1);
  private final CountDownLatch end = new CountDownLatch(1);

  private long callback() {
    began.countDown();
    try {
      end.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return Long.MAX_VALUE;
  }

  @Test
  void a_run_that_does_not_end_is_reported_once() throws InterruptedException {
    try (NodeLoop loop = NodeLoop.start("node")) {
      LoopTask task = new LoopTask(loop, this::callback);
      BlockedThread impatient = new BlockedThread(task, Duration.ZERO);
      BlockedThread patient = new BlockedThread(task, Duration.ofHours(1));
      assertThat(impatient.report()).as("it does not run").isEmpty();
      task.wakeUp();
      began.await();
      assertThat(patient.report()).isEmpty();
      assertThat(impatient.report()).get().asString().contains("BlockedThreadTest.callback");
      assertThat(impatient.report()).isEmpty();
      end.countDown();
    }
  }
}
