package io.quorate.server.rpc;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import io.quorate.server.watch.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Threads that send changes to watchers. A task begins when the clients' event loops have written
/// what was sent before. So when changes come faster than they can be sent, the next message for
/// each watcher contains several, which costs less; and requests of clients are not kept waiting.
/// Short tasks run on an event loop.
final class DeliveryThreads extends ThreadPoolExecutor {
  private final List<EventExecutor> loops = new ArrayList<>();

  DeliveryThreads(int count, EventExecutorGroup clients, ThreadFactory factory) {
    super(count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    clients.forEach(loops::add);
    prestartAllCoreThreads(); // as in WorkerThreads.pool; a keyspace never repeats a lost delivery
  }

  @Override
  public void execute(Runnable task) {
    afterWrites(() -> {
      if (task instanceof Delivery delivery && delivery.isShort()) {
        delivery.run();
      } else {
        super.execute(task);
      }
    });
  }

  /// Executes the tasks that were added before.
  @Override
  public void shutdown() {
    afterWrites(super::shutdown);
  }

  private void afterWrites(Runnable action) {
    AtomicInteger busy = new AtomicInteger(loops.size());
    Runnable written =
        () -> {
          if (busy.decrementAndGet() == 0) {
            action.run();
          }
        };
    for (EventExecutor loop : loops) {
      try {
        loop.execute(written);
      } catch (RejectedExecutionException _) {
        written.run(); // the loop has ended
      }
    }
  }
}
