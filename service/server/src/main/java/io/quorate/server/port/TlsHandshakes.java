package io.quorate.server.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.quorate.net.ConnectionLog;
import io.quorate.net.tls.TlsFailure;
import io.quorate.server.call.auth.ClientCertificate;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds TLS to the connections of a port, and logs failed handshakes.
@ChannelHandler.Sharable
final class TlsHandshakes extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakes.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ConnectionLog log = new ConnectionLog(LOG, System::nanoTime);
  private final Supplier<SslContext> tls;
  private final boolean namesUsers;

  /// @param tls called for each connection, so that certificates can be replaced at runtime
  /// @param namesUsers whether the common name of a client's certificate is the name of its user
  TlsHandshakes(Supplier<SslContext> tls, boolean namesUsers) {
    this.tls = tls;
    this.namesUsers = namesUsers;
  }

  /// Adds TLS as the first handler of a connection.
  void protect(Channel channel) {
    SslHandler handler = tls.get().newHandler(channel.alloc());
    handler.setHandshakeTimeoutMillis(TIMEOUT.toMillis());
    channel.pipeline().addFirst(handler, this);
  }

  /// Keeps the name of a client, or logs a failed handshake. Netty's handler closes the connection
  /// then.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake
        && !handshake.isSuccess()
        && !(handshake.cause() instanceof ClosedChannelException)
        && context.channel().remoteAddress() instanceof InetSocketAddress remote) {
      String host = remote.getAddress().getHostAddress();
      log.warn(
          host,
          "no TLS",
          "closed the connection of client %s:%d: TLS handshake failed: %s"
              .formatted(host, remote.getPort(), TlsFailure.reason(handshake.cause())));
    }
    if (namesUsers
        && event instanceof SslHandshakeCompletionEvent handshake
        && handshake.isSuccess()) {
      ClientCertificate.read(
          context.channel(), context.pipeline().get(SslHandler.class).engine().getSession());
    }
    context.fireUserEventTriggered(event);
  }
}
