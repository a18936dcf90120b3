package io.quorate.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A port on a loop that only accepts connections. It closes with the loop.
final class Listening {
  private Listening() {}

  /// @param onAccept runs on the loop for each connection
  static InetSocketAddress on(NodeLoop loop, Runnable onAccept) throws InterruptedException {
    return (InetSocketAddress)
        new ServerBootstrap()
            .group(loop.eventLoopGroup())
            .channel(loop.serverChannelType())
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel accepted) {
                    onAccept.run();
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel()
            .localAddress();
  }
}
