package io.quorate.server.port.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;

/// Limits the connections that wait for a response after their input has ended, by closing the
/// oldest. Most of their clients have gone, and must not use up the connections of the others.
/// Thread-safe.
@ChannelHandler.Sharable
final class HalfClosedConnections extends ChannelInboundHandlerAdapter {
  static final int COUNT_MAX = 16;

  private final SequencedSet<Channel> waiting = new LinkedHashSet<>();

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      Channel connection = context.channel();
      add(connection)
          .ifPresent(oldest -> {
            var _ = oldest.close();
          });
      connection.closeFuture().addListener(_ -> remove(connection));
    }
    context.fireUserEventTriggered(event);
  }

  /// Returns the connection that has to make room.
  private synchronized Optional<Channel> add(Channel connection) {
    waiting.add(connection);
    return waiting.size() > COUNT_MAX ? Optional.of(waiting.removeFirst()) : Optional.empty();
  }

  private synchronized void remove(Channel connection) {
    waiting.remove(connection);
  }
}
