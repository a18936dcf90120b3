package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransportTest {
  @ParameterizedTest
  @EnumSource
  void the_file_of_a_unix_socket_exists_while_it_is_open(Transport transport, @TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("socket");
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, transport.ioHandlers());
    try {
      Channel listening =
          new ServerBootstrap()
              .group(loops)
              .channel(transport.unixServerChannelType())
              .childHandler(
                  new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {}
                  })
              .bind(transport.unixAddress(file))
              .sync()
              .channel();
      try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
        assertThat(client.isConnected()).isTrue();
      }
      listening.close().sync();
      assertThat(file).doesNotExist();
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
