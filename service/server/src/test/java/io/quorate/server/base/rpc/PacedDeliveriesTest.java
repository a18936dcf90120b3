package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.quorate.memory.Account;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class PacedDeliveriesTest {
  private final DefaultEventExecutorGroup clients = new DefaultEventExecutorGroup(2);
  private final WorkerThreads threads = WorkerThreads.start(1, new Account(1), clients);
  private final List<String> done = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    threads.close();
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
    threads.watches().execute(() -> done.add("delivered"));
    TimeUnit.MILLISECONDS.sleep(20);
    written.countDown();
    threads.close();
    threads.pools().getFirst().awaitEnd(System.nanoTime() + TimeUnit.SECONDS.toNanos(10));
    assertThat(done).containsExactly("written", "delivered");
  }

  @Test
  void events_are_delivered_although_the_connections_have_ended() throws Exception {
    clients.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    threads.watches().execute(() -> done.add("delivered"));
    threads.close();
    threads.pools().getFirst().awaitEnd(System.nanoTime() + TimeUnit.SECONDS.toNanos(10));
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
