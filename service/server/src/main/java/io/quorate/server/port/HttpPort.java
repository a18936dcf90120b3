package io.quorate.server.port;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.quorate.server.http.HttpConnections;
import java.io.IOException;
import java.time.Duration;

/// A port for HTTP without gRPC: for monitoring (`--listen-metrics-urls`), or for pages and JSON
/// (`--listen-client-http-urls`). Over TLS, clients can choose HTTP/2.
final class HttpPort implements ServerPort {
  /// How long open requests may take to finish when the server stops.
  private static final Duration GRACE = Duration.ofSeconds(2);

  private final HttpConnections http;
  private final Channel listening;

  private HttpPort(HttpConnections http, Channel listening) {
    this.http = http;
    this.listening = listening;
  }

  /// Opens the port.
  ///
  /// @throws IOException if the port cannot listen on its address
  static HttpPort open(Listener listener, EventLoopGroup loops, HttpConnections http)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(listener.channels())
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (listener.tls().isPresent()) {
                      listener.tls().get().protect(channel);
                      channel.pipeline().addLast(new VersionByAlpn(http));
                    } else {
                      http.take(channel.pipeline());
                    }
                  }
                })
            .bind(listener.address())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException("cannot listen on " + listener.address(), bound.cause());
    }
    return new HttpPort(http, bound.channel());
  }

  /// Adds the handlers for the version of HTTP that the client has chosen.
  private static final class VersionByAlpn extends ApplicationProtocolNegotiationHandler {
    private final HttpConnections http;

    VersionByAlpn(HttpConnections http) {
      super(ApplicationProtocolNames.HTTP_1_1);
      this.http = http;
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext context, String protocol) {
      if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
        http.takeHttp2(context.pipeline());
      } else {
        http.take(context.pipeline());
      }
    }

    /// [TlsHandshakes] logs it, and the handler for TLS closes the connection.
    @Override
    protected void handshakeFailure(ChannelHandlerContext context, Throwable cause) {}

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  @Override
  public void drain() {
    listening.close().awaitUninterruptibly();
    http.drain();
    http.awaitEnd(GRACE);
  }

  @Override
  public void close() {
    listening.close().awaitUninterruptibly();
    http.close();
  }
}
