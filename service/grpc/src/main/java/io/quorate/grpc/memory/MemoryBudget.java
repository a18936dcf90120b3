package io.quorate.grpc.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Limits the memory that running tasks use together. A task waits until its memory fits into the
/// budget, in order of arrival.
///
/// Small tasks do not wait, and have their own threads, so that large tasks do not delay them.
/// Their number is limited by these threads, so they need little memory compared to the budget.
///
/// Thread-safe.
public final class MemoryBudget {
  /// @param start starts the task; must not run it on the calling thread, unless it is short
  private record Task(long bytes, Runnable start) {}

  /// A task is small if it needs at most this fraction of the budget.
  private static final int SMALL_PART = 64;

  /// The memory of a waiting request besides its text.
  private static final int REQUEST_BYTES = 2 << 10;

  private final long bytesMax;
  private final Executor large;
  private final Executor small;
  private final Queue<Task> waiting = new ArrayDeque<>();
  private long bytesInUse;

  private final AtomicLong requestBytes = new AtomicLong();

  /// @param bytesMax memory for all running tasks together
  /// @param large executor for large tasks
  /// @param small executor for small tasks
  public MemoryBudget(long bytesMax, Executor large, Executor small) {
    this.bytesMax = bytesMax;
    this.large = large;
    this.small = small;
  }

  /// A budget for any tasks, which run on the calling thread.
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE, Runnable::run, Runnable::run);
  }

  /// Whether a task needs so little memory that it never waits.
  public boolean isSmall(long bytes) {
    return bytes <= bytesMax / SMALL_PART;
  }

  /// Runs a task as soon as there is memory for it.
  ///
  /// @param bytes memory that the task needs
  /// @param work must not throw
  /// @return false if the task needs more than the whole budget and will not run
  /// @throws java.util.concurrent.RejectedExecutionException if the executor has been stopped
  public boolean run(long bytes, Runnable work) {
    if (bytes > bytesMax) {
      return false;
    }
    if (isSmall(bytes)) {
      small.execute(work);
      return true;
    }
    enter(new Task(bytes, () -> large.execute(() -> runAndRelease(bytes, work))));
    return true;
  }

  /// Whether [#parse] has accepted a request.
  public enum Admission {
    ACCEPTED,
    TOO_LARGE,
    TOO_MANY
  }

  /// Runs a task that parses a request, as soon as there is memory for it. The requests that wait
  /// for this may take twice the budget. That is what all connections may hold, so the limit is
  /// reached only by clients that close connections without waiting for answers.
  ///
  /// @param length of the request
  /// @param bytes memory that the task needs
  public Admission parse(long length, long bytes, Runnable work) {
    if (bytes > bytesMax) {
      return Admission.TOO_LARGE;
    }
    long held = REQUEST_BYTES + length;
    if (requestBytes.getAndAdd(held) / 2 > bytesMax) {
      requestBytes.addAndGet(-held);
      return Admission.TOO_MANY;
    }
    var _ =
        run(
            bytes,
            () -> {
              requestBytes.addAndGet(-held);
              work.run();
            });
    return Admission.ACCEPTED;
  }

  /// An executor for tasks that need so many bytes each. A task that needs more than the whole
  /// budget gets all of it.
  public Executor threads(long bytes) {
    return work -> {
      var _ = run(Math.min(bytes, bytesMax), work);
    };
  }

  /// Runs a task on the current thread, which waits until there is memory for it. A task that needs
  /// more than the whole budget gets all of it. Must not be called by a task that already runs
  /// within this budget.
  public void runHere(long bytes, Runnable work) {
    if (isSmall(bytes)) {
      work.run();
      return;
    }
    long granted = Math.min(bytes, bytesMax);
    Semaphore started = new Semaphore(0);
    enter(new Task(granted, started::release));
    started.acquireUninterruptibly();
    runAndRelease(granted, work);
  }

  /// Reserves memory as soon as there is some, without a thread that waits. A request for more than
  /// the whole budget gets all of it.
  ///
  /// @param reserved receives an action that releases the memory, on the current thread or on one
  ///   that has released memory. Must not block
  public void reserve(long bytes, Consumer<Runnable> reserved) {
    long granted = Math.min(bytes, bytesMax);
    Runnable release =
        () -> {
          release(granted);
          startTasks();
        };
    enter(new Task(granted, () -> reserved.accept(release)));
  }

  private void enter(Task task) {
    synchronized (this) {
      waiting.add(task);
    }
    startTasks();
  }

  private void runAndRelease(long bytes, Runnable work) {
    try {
      work.run();
    } finally {
      release(bytes);
      startTasks();
    }
  }

  private void startTasks() {
    for (Task task = takeNext(); task != null; task = takeNext()) {
      try {
        task.start.run();
      } catch (RuntimeException | Error e) {
        release(task.bytes); // the task will not run
        throw e;
      }
    }
  }

  private synchronized @Nullable Task takeNext() {
    Task next = waiting.peek();
    if (next == null || bytesInUse + next.bytes > bytesMax) {
      return null;
    }
    bytesInUse += next.bytes;
    return waiting.remove();
  }

  private synchronized void release(long bytes) {
    bytesInUse -= bytes;
  }
}
