package io.quorate.server.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.grpc.GrpcConnections;
import io.quorate.server.http.HttpConnections;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets gRPC and other requests share a port. A connection that starts with the preface of HTTP/2
/// belongs to gRPC if its first request does; otherwise it can only request pages and JSON. All
/// other connections use HTTP/1.1.
///
/// Many gRPC clients wait for the server's settings before their first request, and may then be
/// idle. So the server sends empty settings at once, and gives a silent connection to gRPC.
///
/// With TLS, the decision is made in the same way after the handshake, independent of ALPN.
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
  /// @param http handles the connections that do not use gRPC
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

    private static final int SETTINGS = 4;
    private static final int MAX_CONCURRENT_STREAMS = 3;
    private static final int SETTING_BYTES = 6;

    private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

    /// Closes the connection.
    private @Nullable ScheduledFuture<?> end;

    /// Ends the wait for the first request of HTTP/2.
    private @Nullable ScheduledFuture<?> silence;

    private boolean isSilent;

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
          http.take(context.pipeline());
          context.pipeline().remove(this);
          return;
        }
      }
      if (silence == null) {
        var _ = context.writeAndFlush(firstSettings());
        silence =
            context
                .executor()
                .schedule(() -> silent(context), SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
      }
      switch (FirstHttp2Request.in(in)) {
        case INCOMPLETE -> {
          if (isSilent && FirstHttp2Request.hasSettings(in)) {
            giveToGrpc(context);
          }
        }
        case GRPC -> giveToGrpc(context);
        case OTHER -> {
          http.takeHttp2(context.pipeline());
          context.pipeline().remove(this);
        }
      }
    }

    /// Clients wait for a frame with settings. If it does not limit the calls, they may begin with
    /// more than are allowed.
    private ByteBuf firstSettings() {
      return Unpooled.buffer()
          .writeMedium(SETTING_BYTES)
          .writeByte(SETTINGS)
          .writeByte(0)
          .writeInt(0)
          .writeShort(MAX_CONCURRENT_STREAMS)
          .writeInt(grpc.limits().streamsMax());
    }

    private void silent(ChannelHandlerContext context) {
      isSilent = true;
      if (!context.isRemoved() && FirstHttp2Request.hasSettings(internalBuffer())) {
        giveToGrpc(context);
      }
    }

    private void giveToGrpc(ChannelHandlerContext context) {
      grpc.take(context.pipeline());
      context.pipeline().remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      cancel(end);
      cancel(silence);
    }

    private static void cancel(@Nullable ScheduledFuture<?> task) {
      if (task != null) {
        task.cancel(false);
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
