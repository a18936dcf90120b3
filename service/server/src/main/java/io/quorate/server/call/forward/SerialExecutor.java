package io.quorate.server.call.forward;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs tasks on workers, one after the other, in their order. The tasks must not throw.
/// Thread-safe.
final class SerialExecutor implements Executor {
  private final Executor workers;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  SerialExecutor(Executor workers) {
    this.workers = workers;
  }

  /// If the workers have stopped, the caller runs the task, since it may have to free memory.
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() == 0) {
      try {
        workers.execute(this::runAll);
      } catch (RejectedExecutionException _) {
        runAll();
      }
    }
  }

  private void runAll() {
    do {
      Objects.requireNonNull(tasks.poll()).run();
    } while (unfinished.decrementAndGet() > 0);
  }
}
