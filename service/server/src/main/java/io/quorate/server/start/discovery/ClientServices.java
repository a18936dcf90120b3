package io.quorate.server.start.discovery;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFailure;
import io.quorate.server.flags.Discovery;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the members of a running cluster in SRV records: `_etcd-client-ssl._tcp.DOMAIN` for those
/// that serve clients with TLS, and `_etcd-client._tcp.DOMAIN` for others.
public final class ClientServices {
  private static final Logger LOG = LoggerFactory.getLogger(ClientServices.class);
  private static final int TIMEOUT_MILLIS = 5000;

  private final SrvRecords records;

  ClientServices(SrvRecords records) {
    this.records = records;
  }

  /// Asks the name servers of the operating system.
  public static ClientServices ofSystem() {
    return new ClientServices(SrvRecords.ofSystem());
  }

  /// The addresses of the members.
  ///
  /// @param tls proves who a member is: its certificate must be valid for the domain, as in etcd.
  ///   If absent, all records are trusted
  /// @throws IOException if no member is found; the message contains the reason
  public List<HostPort> find(Discovery.Dns dns, Optional<Tls> tls) throws IOException {
    List<HostPort> secure = named("_etcd-client-ssl", dns);
    List<HostPort> plain = named("_etcd-client", dns);
    if (secure.isEmpty() && plain.isEmpty()) {
      throw new IOException(
          "DNS has no SRV records %s or %s"
              .formatted(
                  DnsDiscovery.service("_etcd-client-ssl", dns),
                  DnsDiscovery.service("_etcd-client", dns)));
    }
    if (tls.isEmpty()) {
      return Stream.concat(secure.stream(), plain.stream()).toList();
    }
    List<HostPort> proven = proven(secure, dns.domain(), tls.get());
    if (proven.isEmpty()) {
      throw new IOException(
          "none of the members in the SRV records of %s has a certificate that is valid for %s; to trust the records, use --insecure-discovery"
              .formatted(dns.domain(), dns.domain()));
    }
    return proven;
  }

  private List<HostPort> named(String service, Discovery.Dns dns) throws IOException {
    try {
      return records.named(DnsDiscovery.service(service, dns));
    } catch (IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static List<HostPort> proven(List<HostPort> members, String domain, Tls tls) {
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      return members.stream().filter(member -> isProven(member, domain, tls, loop)).toList();
    } finally {
      var _ = loop.shutdownGracefully();
    }
  }

  private static boolean isProven(HostPort member, String domain, Tls tls, EventLoopGroup loop) {
    try {
      SslHandler handler = tls.dialer().newHandler(ByteBufAllocator.DEFAULT, domain, member.port());
      handler.setHandshakeTimeoutMillis(TIMEOUT_MILLIS);
      ChannelFuture connected =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
              .handler(handler)
              .connect(member.host(), member.port())
              .awaitUninterruptibly();
      Future<?> last = connected.isSuccess() ? handler.handshakeFuture() : connected;
      boolean proven = last.awaitUninterruptibly().isSuccess();
      if (!proven) {
        LOG.warn("ignored {}, which DNS names: {}", member, TlsFailure.reason(last.cause()));
      }
      var _ = connected.channel().close();
      return proven;
    } catch (IOException e) {
      throw new IllegalStateException(e); // the certificate of this process, which has none
    }
  }
}
