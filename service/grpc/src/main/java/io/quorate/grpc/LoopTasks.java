package io.quorate.grpc;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What other threads want to do on the connections of an event loop, mainly to write answers. The
/// loop executes everything that waits, and then flushes each connection once.
final class LoopTasks {
  private static final Logger LOG = LoggerFactory.getLogger(LoopTasks.class);

  /// Limits how long the first answers wait for the last ones.
  private static final int TASKS_MAX = 1024;

  private final EventLoop loop;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  // Used only by the event loop.
  private boolean isRunning;
  private final List<GrpcConnection> written = new ArrayList<>();

  LoopTasks(EventLoop loop) {
    this.loop = loop;
  }

  /// Executes a task soon, in the order of the calls. From any thread.
  void add(Runnable task) {
    waiting.add(task);
    schedule();
  }

  /// Flushes a connection after the present tasks, or soon. Only for the event loop.
  void flushLater(GrpcConnection connection) {
    written.add(connection);
    if (!isRunning) {
      schedule();
    }
  }

  private void schedule() {
    if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this::run);
      } catch (RejectedExecutionException _) {
        // The server has stopped, and all connections are closed.
      }
    }
  }

  private void run() {
    isScheduled.set(false);
    isRunning = true;
    int count = 0;
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      try {
        next.run();
      } catch (RuntimeException | Error e) {
        LOG.error("a task of a client's connection has failed", e);
      }
      if (++count == TASKS_MAX) {
        schedule();
        break;
      }
    }
    isRunning = false;
    List<GrpcConnection> flushed = List.copyOf(written);
    written.clear();
    flushed.forEach(LoopTasks::flush);
  }

  /// A connection that fails must not keep the others waiting.
  private static void flush(GrpcConnection connection) {
    try {
      connection.flushNow();
    } catch (RuntimeException | Error e) {
      LOG.error("cannot send answers to a client", e);
    }
  }
}
