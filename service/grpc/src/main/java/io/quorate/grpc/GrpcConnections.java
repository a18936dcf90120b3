package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// All connections of a port that use HTTP/2.
public final class GrpcConnections implements AutoCloseable {
  private final GrpcMethods methods;
  private final GrpcLimits limits;
  private final CallCounter counts;
  private final Function<Channel, Attributes> attributes;
  private final boolean isSecure;
  private final BiConsumer<ChannelPipeline, Account> pages;
  private final Map<EventLoop, LoopTasks> tasks = new ConcurrentHashMap<>();
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /// Also set for connections that are accepted, but do not use HTTP/2 yet.
  private volatile boolean isDraining;

  /// @param attributes what the calls of a connection know about its client
  /// @param pages adds the handlers of an [HttpStream]
  public GrpcConnections(
      GrpcMethods methods,
      GrpcLimits limits,
      CallCounter counts,
      Function<Channel, Attributes> attributes,
      boolean isSecure,
      BiConsumer<ChannelPipeline, Account> pages) {
    this.pages = pages;
    this.methods = methods;
    this.limits = limits;
    this.counts = counts;
    this.attributes = attributes;
    this.isSecure = isSecure;
  }

  GrpcMethods methods() {
    return methods;
  }

  public GrpcLimits limits() {
    return limits;
  }

  BiConsumer<ChannelPipeline, Account> pages() {
    return pages;
  }

  CallCounter counts() {
    return counts;
  }

  Attributes attributes(Channel connection) {
    return attributes.apply(connection);
  }

  /// Adds the handlers for HTTP/2 to the end of a connection's pipeline.
  ///
  /// @param memory the account of the connection
  public void take(ChannelPipeline pipeline, Account memory) {
    Channel channel = pipeline.channel();
    open.add(channel);
    PingRule pings = new PingRule(limits.pingIntervalMin(isSecure), isSecure);
    GrpcConnection connection =
        new GrpcConnection(
            pings, this, tasks.computeIfAbsent(channel.eventLoop(), LoopTasks::new), memory);
    pipeline.addLast(
        new StalledClientHandler(
            limits.stallTimeout(), connection.unsentAnswers(), connection::dataFrames),
        connection);
    if (isDraining) {
      connection.shutDown();
    }
  }

  /// Asks one client after the other to connect elsewhere, and waits until all were asked. Their
  /// open calls go on.
  ///
  /// @param interval between two connections, unless that would take longer than `atMost`
  public void dismissInTurn(Duration interval, Duration atMost) {
    List<Channel> channels = List.copyOf(open);
    long nanos = Math.min(interval.toNanos(), atMost.toNanos() / Math.max(1, channels.size()));
    List<Future<?>> turns = new ArrayList<>();
    for (Channel channel : channels) {
      Runnable turn =
          () ->
              Optional.ofNullable(channel.pipeline().get(GrpcConnection.class))
                  .ifPresent(GrpcConnection::shutDown);
      turns.add(channel.eventLoop().schedule(turn, turns.size() * nanos, TimeUnit.NANOSECONDS));
    }
    long end = System.nanoTime() + atMost.toNanos();
    turns.forEach(turn -> turn.awaitUninterruptibly(end - System.nanoTime(), TimeUnit.NANOSECONDS));
  }

  /// Finishes current calls, and accepts no others.
  public void drain() {
    isDraining = true;
    each(GrpcConnection::shutDown);
  }

  /// Waits until all connections are closed, or the time is over.
  public void awaitEnd(Duration atMost) {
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
