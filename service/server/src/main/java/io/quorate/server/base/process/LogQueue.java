package io.quorate.server.base.process;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The lines that wait for one output of the log. A thread of its own writes them, so an output
/// that stalls blocks neither the server nor another output. Thread-safe.
///
/// A full queue drops its oldest lines, because the newest ones say why a server has ended.
public final class LogQueue implements AutoCloseable {
  static final int CHARACTERS_MAX = 1 << 20;

  private static final Duration FLUSH_MAX = Duration.ofSeconds(2);

  // A process has one log.
  private static final List<LogQueue> OPEN = new CopyOnWriteArrayList<>();
  private static final LongAdder DROPPED = new LongAdder();

  /// Called on the queue's thread. Each method may block, and handles its own failures.
  public interface Output {
    void write(String line);

    /// Called in place of the lines that are missing.
    void reportDropped(long lines);

    void reopen();

    void close();
  }

  private final Output output;
  private final Queue<String> lines = new ArrayDeque<>();
  private long characters;
  private long unreported;
  private boolean mustReopen;
  private boolean isClosed;

  /// Counts all lines, so that a flush does not wait for later ones.
  private long added;

  /// How many of the added lines are written, or reported as dropped.
  private long finished;

  private LogQueue(Output output) {
    this.output = output;
  }

  public static LogQueue start(Output output) {
    LogQueue queue = new LogQueue(output);
    OPEN.add(queue);
    Thread.ofPlatform().daemon().name("log").start(queue::writeAll);
    return queue;
  }

  /// The lines that the queues of this process have dropped.
  public static long dropped() {
    return DROPPED.sum();
  }

  /// Waits until all queues have written their present lines, for two seconds at most. To be called
  /// before the process ends.
  ///
  /// @return whether they have
  public static boolean flushAll() {
    long deadline = System.nanoTime() + FLUSH_MAX.toNanos();
    boolean isComplete = true;
    for (LogQueue queue : OPEN) {
      isComplete &= queue.flush(deadline);
    }
    return isComplete;
  }

  /// Never waits for the output.
  public synchronized void add(String line) {
    while (!lines.isEmpty() && characters + line.length() > CHARACTERS_MAX) {
      characters -= lines.remove().length();
      unreported++;
      DROPPED.increment();
    }
    lines.add(line);
    characters += line.length();
    added++;
    notifyAll();
  }

  /// Has the output opened again before the next line.
  public synchronized void reopen() {
    mustReopen = true;
    notifyAll();
  }

  /// Has the output closed after the remaining lines, without waiting for that.
  @Override
  public synchronized void close() {
    isClosed = true;
    notifyAll();
  }

  /// An interrupt does not end the wait, because the thread of a failure may have one pending.
  private synchronized boolean flush(long deadline) {
    long target = added;
    boolean isInterrupted = false;
    while (finished < target && deadline - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      } catch (InterruptedException _) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return finished >= target;
  }

  private void writeAll() {
    try {
      while (awaitWork()) {
        takeWork().run();
      }
    } catch (InterruptedException _) {
      // this thread is never interrupted
    }
    OPEN.remove(this);
    output.close();
  }

  private synchronized boolean awaitWork() throws InterruptedException {
    finished = added - lines.size() - unreported;
    notifyAll();
    while (lines.isEmpty() && !mustReopen && !isClosed) {
      wait();
    }
    return !lines.isEmpty() || mustReopen;
  }

  /// A line follows each report, or a slow output would get nothing but reports.
  private synchronized Runnable takeWork() {
    if (mustReopen) {
      mustReopen = false;
      return output::reopen;
    }
    long missing = unreported;
    unreported = 0;
    String line = lines.remove();
    characters -= line.length();
    return () -> {
      if (missing > 0) {
        output.reportDropped(missing);
      }
      output.write(line);
    };
  }
}
