package io.quorate.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the connection of a gRPC client that does not receive its answers. There are two cases:
///
/// - The client does not read from its socket. The channel becomes unwritable.
/// - The client does not extend its HTTP/2 flow-control windows. Answers wait in their streams and
///   the channel stays writable, but no data frames are written.
final class StalledClientHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(StalledClientHandler.class);

  /// Number of checks for sent data within the timeout.
  private static final int CHECKS = 2;

  private final Duration stallTimeout;
  private final Account unsentAnswers;
  private final LongSupplier dataFrames;
  private @Nullable ScheduledFuture<?> writeTimeout;
  private @Nullable ScheduledFuture<?> periodicCheck;

  /// Number of consecutive checks that found waiting answers but no sent data.
  private int stalledChecks;

  private long checkedFrames;

  /// @param unsentAnswers holds the large answers that are waiting
  /// @param dataFrames grows while data are sent
  StalledClientHandler(Duration stallTimeout, Account unsentAnswers, LongSupplier dataFrames) {
    this.stallTimeout = stallTimeout;
    this.unsentAnswers = unsentAnswers;
    this.dataFrames = dataFrames;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    long interval = stallTimeout.toNanos() / CHECKS;
    periodicCheck =
        context
            .executor()
            .scheduleWithFixedDelay(() -> check(context), interval, interval, TimeUnit.NANOSECONDS);
  }

  private void check(ChannelHandlerContext context) {
    long frames = dataFrames.getAsLong();
    stalledChecks = frames > checkedFrames || unsentAnswers.bytes() == 0 ? 0 : stalledChecks + 1;
    checkedFrames = frames;
    if (stalledChecks == CHECKS) {
      closeStalled(context);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    boolean isWritable = context.channel().isWritable();

    writeTimeout = cancel(writeTimeout);
    if (!isWritable) {
      writeTimeout =
          context
              .executor()
              .schedule(() -> closeStalled(context), stallTimeout.toNanos(), TimeUnit.NANOSECONDS);
    }
    context.fireChannelWritabilityChanged();
  }

  private static void closeStalled(ChannelHandlerContext context) {
    LOG.info(
        "closed the connection of client {}, which does not receive its answers",
        context.channel().remoteAddress());
    var _ = context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    writeTimeout = cancel(writeTimeout);
    periodicCheck = cancel(periodicCheck);
    context.fireChannelInactive();
  }

  private static @Nullable ScheduledFuture<?> cancel(@Nullable ScheduledFuture<?> task) {
    if (task != null) {
      task.cancel(false);
    }
    return null;
  }
}
