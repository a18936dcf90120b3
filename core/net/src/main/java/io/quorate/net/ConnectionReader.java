package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.quorate.net.tls.TlsFailure;
import java.io.IOException;
import java.util.List;
import javax.net.ssl.SSLException;

/// Reads a connection until the first protocol violation. Then writes one line to the log and
/// closes the connection.
abstract class ConnectionReader extends ByteToMessageDecoder {
  final ConnectionContext endpoint;
  private boolean over;

  ConnectionReader(ConnectionContext endpoint) {
    this.endpoint = endpoint;
  }

  /// Takes at most one message from `in`; takes nothing while it is incomplete.
  abstract void read(ChannelHandlerContext context, ByteBuf in) throws ProtocolViolation;

  /// Whether the connection has ended.
  final boolean isOver(Channel channel) {
    return over || !channel.isActive();
  }

  /// Closes the connection for a reason that is no problem.
  final void endSilently(ChannelHandlerContext context) {
    over = true;
    ConnectionContext.close(context.channel());
  }

  /// Closes the connection. Logs the reason unless one was logged before.
  final void giveUp(ChannelHandlerContext context, ProtocolViolation why) {
    if (endWith(context, why)) {
      ConnectionContext.close(context.channel());
    }
  }

  /// Stops reading and logs the reason. The caller closes the connection. Returns false, and does
  /// nothing, if reading had stopped before.
  final boolean endWith(ChannelHandlerContext context, ProtocolViolation why) {
    if (over) {
      return false;
    }
    over = true;
    Channel channel = context.channel();
    endpoint
        .log()
        .warn(
            ConnectionContext.remoteHost(channel),
            why.kind(),
            "closed the connection with %s: %s"
                .formatted(ConnectionContext.remote(channel), why.text()));
    return true;
  }

  @Override
  protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (isOver(context.channel())) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      read(context, in);
    } catch (ProtocolViolation violation) {
      giveUp(context, violation);
    }
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    String remote = ConnectionContext.remote(context.channel());
    if (isOfTls(cause)) {
      endWith(context, new ProtocolViolation("no TLS", TlsFailure.reason(cause)));
    } else if (cause instanceof IOException) {
      endpoint.log().debug("lost the connection with " + remote, cause);
    } else {
      over = true;
      endpoint
          .log()
          .error("closed the connection with " + remote + ": a fault of this node", cause);
    }
    ConnectionContext.close(context.channel());
  }

  /// For example, the alert of a peer that rejects this node's certificate. It may arrive after the
  /// handshake.
  private static boolean isOfTls(Throwable cause) {
    return cause instanceof SSLException
        || (cause instanceof DecoderException && cause.getCause() instanceof SSLException);
  }
}
