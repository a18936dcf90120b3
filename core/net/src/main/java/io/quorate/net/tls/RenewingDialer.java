package io.quorate.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the context of each connection from the files as they are then. Libraries such as gRPC
/// keep one context for the life of a channel.
final class RenewingDialer extends SslContext {
  private static final Logger LOG = LoggerFactory.getLogger(RenewingDialer.class);

  private final Supplier<TlsContexts> current;

  /// The newest context that could be built.
  private volatile SslContext latest;

  RenewingDialer(Supplier<TlsContexts> current) throws SSLException {
    this.current = current;
    this.latest = current.get().dialer();
  }

  private SslContext renewed() {
    try {
      latest = current.get().dialer();
    } catch (SSLException e) {
      LOG.warn("the certificate that was read before stays in use: {}", TlsFailure.reason(e));
    }
    return latest;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers) {
    return renewed().newEngine(buffers);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
    return renewed().newEngine(buffers, host, port);
  }

  /// BoringSSL's own handlers copy less.
  @Override
  protected SslHandler newHandler(
      ByteBufAllocator buffers, String host, int port, boolean startTls) {
    return startTls
        ? super.newHandler(buffers, host, port, true)
        : renewed().newHandler(buffers, host, port);
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return latest.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // the method is abstract, and gRPC calls it
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return latest.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return latest.sessionContext();
  }
}
