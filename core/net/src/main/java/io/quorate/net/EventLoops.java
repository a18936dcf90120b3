package io.quorate.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/// Event loops that handle their sockets even while tasks keep coming.
///
/// Netty's own loops run tasks for up to a second at a time. The streams of one client can keep
/// them that busy. They would then hear their peers once per election timeout, and accept one
/// connection per second.
public final class EventLoops extends MultiThreadIoEventLoopGroup {
  /// How long a loop runs tasks before it handles its sockets again: half of the default heartbeat
  /// interval, and long enough not to divide ordinary batches.
  private static final long TASK_MILLIS_MAX = 50;

  public EventLoops(int count, ThreadFactory threads, IoHandlerFactory ioHandlers) {
    super(count, threads, ioHandlers);
  }

  @Override
  protected IoEventLoop newChild(Executor thread, IoHandlerFactory ioHandlers, Object... unused) {
    return new SingleThreadIoEventLoop(
        this,
        thread,
        ioHandlers,
        Integer.MAX_VALUE,
        RejectedExecutionHandlers.reject(),
        TASK_MILLIS_MAX);
  }
}
