package io.quorate.server.port;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.memory.Account;
import java.io.IOException;
import java.util.function.BiConsumer;

/// A port for a protocol whose clients go to another server when their connection ends.
final class TcpPort implements ServerPort {
  private final ChannelGroup connections =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
  private final Channel listening;

  /// Opens the port.
  ///
  /// @param accept adds the handlers of a new connection. They close it after the end of its input
  /// @throws IOException if the port cannot listen on its address
  TcpPort(Listener listener, EventLoopGroup loops, BiConsumer<Channel, Account> accept)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(listener.channels())
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    connections.add(channel);
                    accept.accept(channel, ConnectionLimit.accountOf(channel));
                    listener.tls().ifPresent(tls -> tls.protect(channel));
                  }
                })
            .bind(listener.address())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("cannot listen on " + listener.address(), bound.cause());
    }
    this.listening = bound.channel();
  }

  @Override
  public void drain() {
    close();
  }

  @Override
  public void close() {
    listening.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly();
  }
}
