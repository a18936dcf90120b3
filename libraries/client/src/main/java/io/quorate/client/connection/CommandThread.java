package io.quorate.client.connection;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The event loop of a command, which ends with it. That of gRPC waits for a second whether it is
/// needed again, and a JVM that exits waits 0.3 s for a thread that is in a system call.
public final class CommandThread {
  private static volatile boolean isUsed;
  private static @Nullable EventLoopGroup loop;

  private CommandThread() {}

  /// All connections of this process share one thread from now on.
  public static void use() {
    isUsed = true;
  }

  static void configure(NettyChannelBuilder channel) {
    if (isUsed) {
      channel.eventLoopGroup(loop()).channelType(NioSocketChannel.class);
    }
  }

  private static synchronized EventLoopGroup loop() {
    if (loop == null) {
      loop =
          new MultiThreadIoEventLoopGroup(
              1, new DefaultThreadFactory("connections", true), NioIoHandler.newFactory());
    }
    return loop;
  }

  /// Closes all connections.
  public static synchronized void end() {
    if (loop != null) {
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(100);
    }
  }
}
