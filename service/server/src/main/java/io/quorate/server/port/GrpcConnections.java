package io.quorate.server.port;

import io.grpc.Status;
import io.grpc.internal.KeepAliveEnforcer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.server.memory.ClientMemory;
import io.quorate.server.memory.ConnectionMemory;
import io.quorate.server.metrics.CallCounts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// All connections of a port that use gRPC.
final class GrpcConnections implements AutoCloseable {
  private final GrpcMethods methods;
  private final ClientPort.Limits limits;
  private final ClientMemory memory;
  private final CallCounts counts;
  private final boolean isSecure;
  private final Map<EventLoop, LoopTasks> tasks = new ConcurrentHashMap<>();
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /// Also set for connections that are accepted, but do not use gRPC yet.
  private volatile boolean isDraining;

  GrpcConnections(
      GrpcMethods methods,
      ClientPort.Limits limits,
      ClientMemory memory,
      CallCounts counts,
      boolean isSecure) {
    this.methods = methods;
    this.limits = limits;
    this.memory = memory;
    this.counts = counts;
    this.isSecure = isSecure;
  }

  GrpcMethods methods() {
    return methods;
  }

  ClientPort.Limits limits() {
    return limits;
  }

  CallCounts counts() {
    return counts;
  }

  /// Adds the handlers for gRPC to the end of a connection's pipeline.
  void take(ChannelPipeline pipeline) {
    Channel channel = pipeline.channel();
    open.add(channel);
    ConnectionMemory connectionMemory = memory.forConnection(channel);
    KeepAliveEnforcer pings =
        new KeepAliveEnforcer(
            isSecure, limits.pingIntervalMin(isSecure).toNanos(), TimeUnit.NANOSECONDS);
    GrpcConnection connection =
        new GrpcConnection(
            pings,
            this,
            tasks.computeIfAbsent(channel.eventLoop(), LoopTasks::new),
            connectionMemory);
    pipeline.addLast(
        new StalledClientHandler(limits.stallTimeout(), connectionMemory, connection::dataFrames),
        connection);
    if (isDraining) {
      connection.shutDown();
    }
  }

  /// Finishes current calls, and accepts no others.
  void drain() {
    isDraining = true;
    each(GrpcConnection::shutDown);
  }

  /// Waits until all connections are closed, or the time is over.
  void awaitEnd(Duration atMost) {
    var _ = open.newCloseFuture().awaitUninterruptibly(atMost.toMillis());
  }

  /// Cancels all calls and closes the connections.
  @Override
  public void close() {
    each(connection -> connection.closeNow(Status.UNAVAILABLE.withDescription("server stopped")));
  }

  private void each(Consumer<GrpcConnection> action) {
    open.forEach(channel -> {
      GrpcConnection connection = channel.pipeline().get(GrpcConnection.class);
      if (connection != null) {
        channel.eventLoop().execute(() -> action.accept(connection));
      }
    });
  }
}
