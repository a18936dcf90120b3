package io.quorate.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The event loop of a node: one thread that owns the sockets of its peers and its protocols. State
/// that only this thread uses needs no lock.
///
/// In each pass the thread handles all ready sockets and then runs the waiting tasks in their
/// order. So a task that is passed to [#execute] while a socket is handled runs after all ready
/// sockets. In this way one task can process all frames that arrived together. Tasks get a bounded
/// share of each pass, so sockets may be handled between tasks if there are very many. The order of
/// tasks does not change.
///
/// Tasks must not block. If a task throws, the loop logs the exception and continues.
///
/// The thread is not a daemon: it keeps the JVM alive until [#close].
public final class NodeLoop implements Executor, AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;

  private final Transport transport;
  private final BusyTime busy = new BusyTime(System::nanoTime);
  private final EventLoopGroup group;
  private final EventLoop loop;

  private NodeLoop(Transport transport, String threadName) {
    this.transport = transport;
    // Netty's buffer pools are at their best on threads of its own kind.
    ThreadFactory threads = task -> new FastThreadLocalThread(task, threadName);
    this.group = new EventLoops(1, threads, busy.measuring(transport.ioHandlers()));
    this.loop = group.next();
  }

  /// Creates a loop with the best transport of this machine. Its thread starts with the first task.
  public static NodeLoop start(String threadName) {
    return start(threadName, Transport.best());
  }

  /// Creates a loop with the given transport, which this machine must support.
  public static NodeLoop start(String threadName, Transport transport) {
    return new NodeLoop(transport, threadName);
  }

  /// Runs a task on the loop after all earlier tasks. May be called by any thread. The task sees
  /// all writes that the calling thread made before.
  ///
  /// @throws java.util.concurrent.RejectedExecutionException after [#close]
  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /// Runs a task on the loop after `delay`. May be called by any thread. Tasks that are pending
  /// when the loop closes never run.
  ///
  /// @throws java.util.concurrent.RejectedExecutionException after [#close]
  public Alarm schedule(Duration delay, Runnable task) {
    ScheduledFuture<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  /// Runs `question` on the loop, waits for its result and returns it. Runs it directly if the
  /// caller is on the loop. It blocks, so it is only for starting and stopping a node, and for
  /// tests.
  ///
  /// @throws RuntimeException that `question` threw
  /// @throws java.util.concurrent.RejectedExecutionException after [#close]
  public <T extends @Nullable Object> T call(Supplier<T> question) {
    if (inLoop()) {
      return question.get();
    }
    try {
      return CompletableFuture.supplyAsync(question, this).join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw failed;
    }
  }

  /// Whether the caller runs on the loop.
  public boolean inLoop() {
    return loop.inEventLoop();
  }

  /// How long the thread has worked instead of waiting, until the end of its last pass. May be
  /// called by any thread.
  public Duration busyTime() {
    return Duration.ofNanos(busy.nanos());
  }

  /// The loop as a Netty group with one member, for further sockets on it.
  public EventLoopGroup eventLoopGroup() {
    return group;
  }

  /// The server channel type that [#eventLoopGroup] supports.
  public Class<? extends ServerSocketChannel> serverChannelType() {
    return transport.serverChannelType();
  }

  /// The transport of the loop. Other loops of this process should use the same.
  public Transport transport() {
    return transport;
  }

  /// Closes all sockets on the loop, stops its thread and waits for that, at most about five
  /// seconds. Submitted tasks still run. Closing again does nothing.
  ///
  /// @throws IllegalStateException on the loop, which cannot wait for its own end
  @Override
  public void close() {
    if (inLoop()) {
      throw new IllegalStateException("a loop cannot be closed from inside");
    }
    group.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).syncUninterruptibly();
  }

  /// @throws IllegalStateException on any other thread
  void requireInLoop() {
    if (!inLoop()) {
      throw new IllegalStateException(
          "must be called on the node's loop, not on " + Thread.currentThread().getName());
    }
  }
}
