package io.quorate.server.base.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Threads that serve several queues, one for each kind of task.
///
/// Each queue adds a thread to the pool, and can always run one task. So no kind of task depends on
/// the end of another kind. Further tasks of a queue run on the spare threads, which go to the
/// queue with the fewest running tasks.
///
/// All threads start at once, because the system may allow no more of them later.
///
/// Thread-safe. The pool is also the lock of its queues.
public final class WorkerPool {
  private final ThreadFactory factory;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final List<TaskQueue> queues = new CopyOnWriteArrayList<>();
  private int idleSpareThreads;
  private boolean isStopped;

  /// Tasks that wait for threads of a pool. A stopped queue rejects new tasks.
  abstract static class TaskQueue implements Executor {
    private int runningTasks;

    /// Whether a task may begin while so many others of this queue run. Called with the lock.
    abstract boolean hasNext(int running);

    /// Removes the task that [#hasNext] has found. Called with the lock.
    abstract Runnable takeNext();

    /// Called without the lock, when the pool stops.
    void stop() {}
  }

  /// @param name the prefix of the threads' names
  public WorkerPool(String name, int spareThreads) {
    this.factory = Thread.ofPlatform().name(name + "-", 0).daemon(true).factory();
    this.idleSpareThreads = spareThreads;
    for (int i = 0; i < spareThreads; i++) {
      startThread();
    }
  }

  /// Adds an unbounded queue whose tasks begin in the order of their arrival, even after a stop.
  Executor fifoQueue(int runningMax) {
    return add(
        new TaskQueue() {
          private final Queue<Runnable> waitingTasks = new ArrayDeque<>();

          @Override
          public void execute(Runnable task) {
            synchronized (WorkerPool.this) {
              if (isStopped) {
                throw new RejectedExecutionException("the server stops");
              }
              waitingTasks.add(task);
              wakeThreadIfNeeded();
            }
          }

          @Override
          boolean hasNext(int running) {
            return running < runningMax && !waitingTasks.isEmpty();
          }

          @Override
          Runnable takeNext() {
            return waitingTasks.remove();
          }
        });
  }

  /// Adds a bounded queue in which clients take turns.
  public FairQueue fairQueue(int runningMax, int waitingMax) {
    return add(new FairQueue(this, runningMax, waitingMax));
  }

  private <Q extends TaskQueue> Q add(Q queue) {
    queues.add(queue);
    startThread();
    return queue;
  }

  private void startThread() {
    Thread thread = factory.newThread(this::work);
    thread.start();
    threads.add(thread);
  }

  /// A failure does not end the thread, since none would replace it.
  private void work() {
    Thread thread = Thread.currentThread();
    boolean hasWork = true;
    while (hasWork) {
      try {
        hasWork = runNextTask();
      } catch (RuntimeException | Error e) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }

  /// Returns false when the pool has stopped and has no task for this thread.
  private boolean runNextTask() {
    TaskQueue queue;
    Runnable task;
    synchronized (this) {
      while ((queue = nextQueue()) == null) {
        if (isStopped) {
          return false;
        }
        try {
          wait();
        } catch (InterruptedException _) {
          // A task has left the flag set. Only a stop ends a thread.
        }
      }
      task = queue.takeNext();
      if (queue.runningTasks++ > 0) {
        idleSpareThreads--;
      }
      wakeThreadIfNeeded();
    }
    try {
      var _ = Thread.interrupted(); // an interrupt would close the files that the task reads
      task.run();
    } finally {
      synchronized (this) {
        if (--queue.runningTasks > 0) {
          idleSpareThreads++;
        }
      }
    }
    return true;
  }

  private @Nullable TaskQueue nextQueue() {
    TaskQueue next = null;
    for (TaskQueue queue : queues) {
      if ((queue.runningTasks == 0 || idleSpareThreads > 0)
          && (next == null || queue.runningTasks < next.runningTasks)
          && queue.hasNext(queue.runningTasks)) {
        next = queue;
      }
    }
    return next;
  }

  synchronized void wakeThreadIfNeeded() {
    if (nextQueue() != null) {
      notify();
    }
  }

  /// Stops all queues. The threads end when their tasks have.
  public void stop() {
    queues.forEach(TaskQueue::stop);
    synchronized (this) {
      isStopped = true;
      notifyAll();
    }
  }

  /// Waits for the end of the threads, at most until this value of [System#nanoTime].
  void awaitEnd(long deadlineNanos) throws InterruptedException {
    for (Thread thread : threads) {
      var _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
    }
  }
}
