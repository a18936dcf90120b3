package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ServiceManagerTest {
  @TempDir private Path folder;

  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

  @Test
  void states_arrive_at_a_path() throws Exception {
    String path = folder.resolve("notify").toString();
    assertArrival(path, path);
  }

  @Test
  void states_arrive_at_an_abstract_name() throws Exception {
    String name = "quorate-test-" + ProcessHandle.current().pid();
    assertArrival("\0" + name, "@" + name);
  }

  @Test
  void an_error_says_why() {
    assertThatThrownBy(() -> LocalDatagram.send(folder.resolve("nobody").toString(), "READY=1"))
        .isInstanceOf(IOException.class)
        .hasMessage("No such file or directory");
    assertThatThrownBy(() -> LocalDatagram.send("vsock:2:1234", "READY=1"))
        .hasMessage("not the address of a local socket");
  }

  private void assertArrival(String bound, String name) throws InterruptedException {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try {
      new Bootstrap()
          .group(loop)
          .channel(EpollDomainDatagramChannel.class)
          .handler(
              new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                @Override
                protected void channelRead0(
                    ChannelHandlerContext context, DomainDatagramPacket sent) {
                  received.add(sent.content().toString(StandardCharsets.UTF_8));
                }
              })
          .bind(new DomainSocketAddress(bound))
          .sync();
      ServiceManager serviceManager = ServiceManager.of(Map.of("NOTIFY_SOCKET", name));
      serviceManager.ready();
      assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("READY=1");
      serviceManager.stopping();
      assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("STOPPING=1");
    } finally {
      var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
