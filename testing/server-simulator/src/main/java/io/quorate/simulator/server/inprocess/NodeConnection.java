package io.quorate.simulator.server.inprocess;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import io.quorate.memory.Account;
import io.quorate.zookeeper.ZooKeeperPort;
import java.util.concurrent.TimeUnit;

/// A connection of one of ZooKeeper's clients to a server without ports. What the server does for
/// it on an event loop happens only in [#exchange]. All methods must be called on the thread of the
/// server's node.
public final class NodeConnection {
  private final MockTicker clock = Ticker.newMockTicker();
  private final EmbeddedChannel channel;
  private long time;

  /// @param now in nanoseconds
  NodeConnection(ZooKeeperPort port, long now) {
    this.time = now;
    this.channel =
        EmbeddedChannel.builder()
            .ticker(clock)
            .handlers(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel opened) {
                    port.accept(opened, new Account(Long.MAX_VALUE));
                  }
                })
            .build();
  }

  public boolean isOpen() {
    return channel.isOpen();
  }

  public void close() {
    var _ = channel.close();
    channel.runPendingTasks();
    channel.releaseOutbound();
  }

  /// Passes the client's bytes to the server, lets it continue, and collects the bytes that it has
  /// sent since the last call.
  ///
  /// @param now in nanoseconds
  public void exchange(long now, byte[] fromClient, ByteBuf toClient) {
    if (fromClient.length > 0 && channel.isOpen()) {
      var _ = channel.writeInbound(Unpooled.wrappedBuffer(fromClient));
    }
    clock.advance(now - time, TimeUnit.NANOSECONDS);
    time = now;
    channel.runPendingTasks();
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      toClient.writeBytes(sent);
      sent.release();
    }
  }
}
