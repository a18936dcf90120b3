package io.quorate.server.port.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a connection if its client takes too long. Used only by the connection's event loop.
final class ClientTimeout {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTimeout.class);

  private final Duration usual;
  private @Nullable ScheduledFuture<?> active;

  /// @param usual how long a client may take for a part of a response
  ClientTimeout(Duration usual) {
    this.usual = usual;
  }

  boolean isActive() {
    return active != null;
  }

  /// Starts the usual timeout, in place of an earlier one.
  void start(ChannelHandlerContext context) {
    start(context, usual);
  }

  /// As [#start(ChannelHandlerContext)], with another duration.
  void start(ChannelHandlerContext context, Duration duration) {
    cancel();
    active =
        context
            .executor()
            .schedule(
                () -> {
                  LOG.debug(
                      "closed the connection of {} after a timeout",
                      context.channel().remoteAddress());
                  var _ = context.close();
                },
                duration.toNanos(),
                TimeUnit.NANOSECONDS);
  }

  void cancel() {
    if (active != null) {
      active.cancel(false);
      active = null;
    }
  }
}
