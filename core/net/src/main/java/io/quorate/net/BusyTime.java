package io.quorate.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The time in which the thread of one event loop has worked instead of waiting for its sockets.
///
/// The loop waits only within [IoHandler#run], which reports how long it has handled sockets after
/// the wait. Between two such calls the loop runs tasks. The sum of both is elapsed time, so it
/// includes pauses of the garbage collector and waits for a processor. It costs four readings of
/// the clock in each pass, however many requests the pass serves.
final class BusyTime {
  private final LongSupplier nanoTime;

  /// Only the loop writes it.
  private final AtomicLong nanos = new AtomicLong();

  BusyTime(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// The total without the present pass. May be called by any thread.
  long nanos() {
    return nanos.get();
  }

  /// The same handlers, measured. They must be used for a single loop.
  IoHandlerFactory measuring(IoHandlerFactory handlers) {
    return executor -> new MeasuredHandler(handlers.newHandler(executor));
  }

  private void add(long worked) {
    nanos.setRelease(nanos.getPlain() + worked);
  }

  private final class MeasuredHandler implements IoHandler {
    private final IoHandler handler;
    private long tasksBegan;

    MeasuredHandler(IoHandler handler) {
      this.handler = handler;
    }

    @Override
    public void initialize() {
      handler.initialize();
      tasksBegan = nanoTime.getAsLong();
    }

    @Override
    public int run(IoHandlerContext context) {
      add(nanoTime.getAsLong() - tasksBegan);
      int handled = handler.run(new ReportingContext(context));
      tasksBegan = nanoTime.getAsLong();
      return handled;
    }

    @Override
    public void prepareToDestroy() {
      handler.prepareToDestroy();
    }

    @Override
    public void destroy() {
      handler.destroy();
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
      return handler.register(handle);
    }

    @Override
    public void wakeup() {
      handler.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
      return handler.isCompatible(type);
    }
  }

  private final class ReportingContext implements IoHandlerContext {
    private final IoHandlerContext context;

    ReportingContext(IoHandlerContext context) {
      this.context = context;
    }

    @Override
    public boolean canBlock() {
      return context.canBlock();
    }

    @Override
    public long delayNanos(long now) {
      return context.delayNanos(now);
    }

    @Override
    public long deadlineNanos() {
      return context.deadlineNanos();
    }

    @Override
    public boolean shouldReportActiveIoTime() {
      return true;
    }

    @Override
    public void reportActiveIoTime(long activeNanos) {
      add(activeNanos);
    }
  }
}
