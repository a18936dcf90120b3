package io.quorate.server.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.grpc.GrpcConnections;
import io.quorate.server.port.http.HttpConnections;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets both versions of HTTP share a port. A connection uses HTTP/2 if it begins with its preface,
/// and otherwise HTTP/1.1. With TLS, the decision is made in the same way after the handshake,
/// independent of ALPN.
final class PortNegotiator extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(PortNegotiator.class);

  /// The protocols offered by ALPN, in order of preference.
  static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

  private final Optional<TlsHandshakes> tls;
  private final Duration timeout;
  private final GrpcConnections grpc;
  private final HttpConnections http;

  /// @param tls absent for unencrypted connections
  /// @param timeout how long TLS and the decision may take
  /// @param http handles the connections with HTTP/1.1
  PortNegotiator(
      Optional<TlsHandshakes> tls, Duration timeout, GrpcConnections grpc, HttpConnections http) {
    this.tls = tls;
    this.timeout = timeout;
    this.grpc = grpc;
    this.http = http;
  }

  @Override
  protected void initChannel(Channel channel) {
    tls.ifPresent(handshakes -> handshakes.protect(channel));
    channel.pipeline().addLast(new Sniffer());
  }

  /// Buffers the first bytes until they identify the protocol, then passes them on and removes
  /// itself.
  private final class Sniffer extends ByteToMessageDecoder {
    /// The start of the HTTP/2 preface. No method of HTTP/1.1 starts like this.
    private static final byte[] HTTP2 = "PRI".getBytes(StandardCharsets.US_ASCII);

    /// Closes the connection.
    private @Nullable ScheduledFuture<?> end;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Runnable close =
          () -> {
            var _ = context.close();
          };
      end = context.executor().schedule(close, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      for (int i = 0; i < HTTP2.length; i++) {
        if (i == in.readableBytes()) {
          return;
        }
        if (in.getByte(in.readerIndex() + i) != HTTP2[i]) {
          http.take(context.pipeline(), ConnectionLimit.accountOf(context.channel()));
          context.pipeline().remove(this);
          return;
        }
      }

      grpc.take(context.pipeline(), ConnectionLimit.accountOf(context.channel()));
      context.pipeline().remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (end != null) {
        end.cancel(false);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // For example, the handshake of TLS has failed, which is logged already.
      LOG.debug("cannot use the connection of {}", context.channel().remoteAddress(), cause);
      var _ = context.close();
    }
  }
}
