package io.quorate.server.port;

import io.grpc.Attributes;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.quorate.grpc.GrpcConnections;
import io.quorate.grpc.GrpcLimits;
import io.quorate.grpc.GrpcMethods;
import io.quorate.server.base.metrics.CallCounts;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.RequestLimits;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.port.http.HttpConnections;
import io.quorate.server.port.http.HttpLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A port for clients or for monitoring. Serves gRPC, JSON and pages on the same address, also on
/// the same connection.
///
/// Handlers run on the event loops that read the requests, so they must not block.
public final class ClientPort implements ServerPort {
  /// How long open calls may take to finish when the server stops, and then once more how long
  /// clients may take to receive the errors that end the others.
  private static final Duration GRACE = Duration.ofSeconds(2);

  /// A dismissed client needs a TLS handshake at another member. All at once would delay its
  /// requests.
  private static final Duration DISMISSAL_INTERVAL = Duration.ofMillis(25);

  private static final Duration DISMISSALS_MAX = Duration.ofSeconds(5);

  /// Used instead of zero, which gRPC does not accept.
  private static final Duration FOREVER = Duration.ofDays(1000);

  private final Channel listening;
  private final GrpcConnections grpc;
  private final HttpConnections http;

  private ClientPort(Channel listening, GrpcConnections grpc, HttpConnections http) {
    this.listening = listening;
    this.grpc = grpc;
    this.http = http;
  }

  static GrpcLimits limits(ServerOptions options, ServerLimits bounds) {
    return new GrpcLimits(
        messageBytesMax(options),
        HttpLimits.HEADER_BYTES_MAX,
        options.keepAlive().clientPingIntervalMin(),
        foreverIfZero(options.keepAlive().pingInterval()),
        foreverIfZero(options.keepAlive().pingTimeout()),
        (int) Math.min(Integer.MAX_VALUE, options.limits().streamsMax()),
        bounds.handshakeTimeout(),
        bounds.stallTimeout());
  }

  private static Duration foreverIfZero(Duration given) {
    return given.isZero() ? FOREVER : given;
  }

  /// Length of the longest accepted message, except for transactions over gRPC.
  public static int messageBytesMax(ServerOptions options) {
    return RequestLimits.messageBytesMax(options.limits().requestBytesMax());
  }

  /// Opens the port.
  ///
  /// @param attributes what the calls of a connection know about its client
  /// @param admission see [PortNegotiator]
  /// @param http handles the requests that are no calls of gRPC
  /// @throws IOException if the port cannot listen on its address
  static ClientPort open(
      Listener listener,
      EventLoopGroup loops,
      GrpcLimits limits,
      CallCounts calls,
      GrpcMethods methods,
      Function<Channel, Attributes> attributes,
      CompletableFuture<?> admission,
      HttpConnections http)
      throws IOException {
    GrpcConnections grpc =
        new GrpcConnections(
            methods, limits, calls, attributes, listener.tls().isPresent(), http::takeStream);
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(listener.channels())
            .childHandler(
                new PortNegotiator(
                    listener.tls(), limits.handshakeTimeout(), admission, grpc, http));
    if (listener.address() instanceof InetSocketAddress) {
      server.childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    ChannelFuture bound = server.bind(listener.address()).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("cannot listen on " + listener.address(), bound.cause());
    }
    return new ClientPort(bound.channel(), grpc, http);
  }

  @Override
  public void dismissInTurn() {
    listening.close().awaitUninterruptibly();
    grpc.dismissInTurn(DISMISSAL_INTERVAL, DISMISSALS_MAX);
  }

  @Override
  public void drain() {
    listening.close().awaitUninterruptibly();
    grpc.drain();
    http.drain();
    awaitEnd();
  }

  /// Closes the port, and cancels calls that do not finish immediately. Called after all calls were
  /// answered.
  @Override
  public void close() {
    drain();
    grpc.close();
    http.close();
  }

  private void awaitEnd() {
    long end = System.nanoTime() + GRACE.toNanos();
    grpc.awaitEnd(GRACE);
    http.awaitEnd(Duration.ofNanos(Math.max(0, end - System.nanoTime())));
  }
}
