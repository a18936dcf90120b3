package io.quorate.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.quorate.net.NodeLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopTaskTest {
  private final NodeLoop loop = NodeLoop.start("test");
  private final LoopTask task = new LoopTask(loop, this::run);
  private final Semaphore reads = new Semaphore(0);
  private final CompletableFuture<Integer> readsBeforeLateRun = new CompletableFuture<>();
  private final Socket peer = new Socket();
  private boolean hasRun;

  @AfterEach
  void close() throws IOException {
    peer.close();
    loop.close();
  }

  @Test
  void a_run_that_is_late_comes_after_what_has_arrived_meanwhile() throws Exception {
    peer.setTcpNoDelay(true);
    peer.connect(listen());
    send();
    reads.acquire();
    task.wakeUp();
    assertThat(readsBeforeLateRun.get(1, TimeUnit.MINUTES)).isEqualTo(1);
  }

  /// The first run overstays its own deadline, and is woken while a byte arrives.
  private long run() {
    if (hasRun) {
      readsBeforeLateRun.complete(reads.availablePermits());
      return Long.MAX_VALUE;
    }
    hasRun = true;
    long deadline = task.now();
    send();
    task.wakeUp();
    while (task.now() - deadline <= LoopTask.LATE.toNanos()) {
      Thread.onSpinWait();
    }
    return deadline;
  }

  private void send() {
    try {
      peer.getOutputStream().write(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private InetSocketAddress listen() {
    return (InetSocketAddress)
        new ServerBootstrap()
            .group(loop.eventLoopGroup())
            .channel(loop.serverChannelType())
            .childHandler(new Reader())
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel()
            .localAddress();
  }

  private final class Reader extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ReferenceCountUtil.release(bytes);
      reads.release();
    }
  }
}
