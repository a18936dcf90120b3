package io.quorate.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/// Handles the failures of a listening channel: mostly, the process may open no more files. It
/// reports the reason and accepts the next connection a little later. Until then, clients wait in
/// the queue of the system.
public final class FailedAccepts extends ChannelInboundHandlerAdapter {
  private static final long PAUSE_MILLIS = 500;

  private final ConnectionLog log;

  public FailedAccepts(ConnectionLog log) {
    this.log = log;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Channel listening = context.channel();
    String address = String.valueOf(listening.localAddress());
    log.warn(
        address,
        "accept",
        "cannot accept connections at %s: %s"
            .formatted(
                address.substring(address.indexOf('/') + 1), ConnectionContext.rootMessage(cause)));
    listening.config().setAutoRead(false);
    var unused =
        context
            .executor()
            .schedule(
                () -> listening.config().setAutoRead(true), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
