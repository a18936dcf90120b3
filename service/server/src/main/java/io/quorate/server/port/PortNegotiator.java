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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets both versions of HTTP share a port. A connection uses HTTP/2 if it begins with its preface,
/// and otherwise HTTP/1.1. With TLS, the decision is made in the same way after the handshake,
/// independent of ALPN.
///
/// Until the admission, the server does not answer the preface of HTTP/2. A gRPC client waits for
/// that answer, and uses other members meanwhile. A client that sends its request without waiting,
/// as a probe does, is served.
final class PortNegotiator extends ChannelInitializer<Channel> {
  private static final Logger LOG = LoggerFactory.getLogger(PortNegotiator.class);

  /// The protocols offered by ALPN, in order of preference.
  static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

  private final Optional<TlsHandshakes> tls;
  private final Duration timeout;
  private final CompletableFuture<?> admission;
  private final GrpcConnections grpc;
  private final HttpConnections http;

  /// @param tls absent for unencrypted connections
  /// @param timeout how long TLS and the decision may take
  /// @param http handles the connections with HTTP/1.1
  PortNegotiator(
      Optional<TlsHandshakes> tls,
      Duration timeout,
      CompletableFuture<?> admission,
      GrpcConnections grpc,
      HttpConnections http) {
    this.tls = tls;
    this.timeout = timeout;
    this.admission = admission;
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

    private static final int PREFACE_BYTES = 24;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int FRAME_TYPE_OFFSET = 3;
    private static final int HEADERS_TYPE = 1;

    /// Far more than the settings of any client.
    private static final int HELD_BYTES_MAX = 1024;

    private boolean isHeld;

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

      if (admission.isDone() || hasRequest(in)) {
        admit(context);
      } else if (!isHeld) {
        isHeld = true;
        var _ = admission.thenRunAsync(() -> admit(context), context.executor());
      }
    }

    private static boolean hasRequest(ByteBuf in) {
      int frame = in.readerIndex() + PREFACE_BYTES;
      while (frame + FRAME_HEADER_BYTES <= in.writerIndex()) {
        if (in.getByte(frame + FRAME_TYPE_OFFSET) == HEADERS_TYPE) {
          return true;
        }
        frame += FRAME_HEADER_BYTES + in.getUnsignedMedium(frame);
      }
      return in.readableBytes() > HELD_BYTES_MAX;
    }

    private void admit(ChannelHandlerContext context) {
      if (!context.isRemoved() && context.channel().isActive()) {
        grpc.take(context.pipeline(), ConnectionLimit.accountOf(context.channel()));
        context.pipeline().remove(this);
      }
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
