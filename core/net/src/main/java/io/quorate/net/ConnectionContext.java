package io.quorate.net;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.quorate.net.tls.Tls;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// The objects that all connections of a node share.
record ConnectionContext(
    NodeLoop loop,
    NodeIdentity self,
    PeerOptions options,
    Tls tls,
    Admission admission,
    PeerListener listener,
    ConnectionLog log,
    TrafficMeter meter) {

  /// Runs a task that resolves host names, which may take long. Such tasks are rare.
  static void startThread(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /// Closes a channel at once when called on the loop. Bypasses the TLS handler, which would first
  /// send its queue and continue to read.
  static void close(Channel channel) {
    channel.unsafe().close(channel.unsafe().voidPromise());
  }

  /// Adds TLS as the first handler of a connection. The TLS handshake has no timeout of its own:
  /// the timeout of [Handshake] includes it.
  static void protect(Channel channel, SslHandler tls) {
    tls.setHandshakeTimeoutMillis(0);
    channel.pipeline().addFirst("tls", tls);
  }

  /// The certificate that the other side of a connection with TLS has shown, if any.
  static Optional<X509Certificate> certificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls != null
              && tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate shown
          ? Optional.of(shown)
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /// The message of the root cause of a failure.
  static String rootMessage(@Nullable Throwable failure) {
    Throwable root = failure;
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    return root == null
        ? "unknown"
        : SocketError.withoutSystemCall(String.valueOf(root.getMessage()));
  }

  /// The remote host without its port, which differs for each connection.
  static String remoteHost(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress remote
        ? remote.getAddress().getHostAddress()
        : "unknown";
  }

  /// The remote host and port.
  static String remote(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress remote
        ? remote.getAddress().getHostAddress() + ":" + remote.getPort()
        : "unknown";
  }
}
