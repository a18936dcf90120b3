package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutorGroup;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class DeliveryThreadsTest {
  private final DefaultEventExecutorGroup clients = new DefaultEventExecutorGroup(2);
  private final DeliveryThreads threads =
      new DeliveryThreads(1, clients, Thread.ofPlatform().factory());
  private final List<String> done = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    threads.shutdown();
    var _ = clients.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void events_wait_until_all_connections_have_written_the_previous_ones() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    clients
        .next()
        .execute(() -> {
          awaitUninterruptibly(written);
          done.add("written");
        });
    threads.execute(() -> done.add("delivered"));
    TimeUnit.MILLISECONDS.sleep(20);
    written.countDown();
    threads.shutdown();
    assertThat(threads.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    assertThat(done).containsExactly("written", "delivered");
  }

  @Test
  void events_are_delivered_although_the_connections_have_ended() throws Exception {
    clients.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    threads.execute(() -> done.add("delivered"));
    threads.shutdown();
    assertThat(threads.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    assertThat(done).containsExactly("delivered");
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
