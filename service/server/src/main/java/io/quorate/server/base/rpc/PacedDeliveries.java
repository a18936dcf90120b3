package io.quorate.server.base.rpc;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;

/// Begins a delivery to watchers when the clients' event loops have written what was sent before.
/// So when changes come faster than they can be sent, the next message for each watcher contains
/// several, which costs less; and requests of clients are not kept waiting. Short deliveries run on
/// an event loop, and the others on `workers`.
record PacedDeliveries(List<EventExecutor> loops, Executor workers) implements Executor {
  PacedDeliveries(EventExecutorGroup clients, Executor workers) {
    this(StreamSupport.stream(clients.spliterator(), false).toList(), workers);
  }

  @Override
  public void execute(Runnable task) {
    afterWrites(() -> {
      if (task instanceof ShortTask delivery && delivery.isShort()) {
        delivery.run();
      } else {
        workers.execute(task);
      }
    });
  }

  /// Runs the action when the event loops have executed all tasks that they have now.
  void afterWrites(Runnable action) {
    AtomicInteger busyLoops = new AtomicInteger(loops.size());
    Runnable written =
        () -> {
          if (busyLoops.decrementAndGet() == 0) {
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
