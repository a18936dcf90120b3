package io.quorate.server.flags;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The addresses of a server. The hosts of listening addresses are IP addresses or `localhost`.
///
/// @param listenHttp separate addresses for clients that use HTTP without gRPC. If there are any,
///   [#listenClients] serves only gRPC
/// @param listenMonitoring additional addresses for metrics and health; may be empty
public record Addresses(
    List<HttpUrl> listenPeers,
    List<ServerUrl> listenClients,
    List<ServerUrl> listenHttp,
    List<ServerUrl> listenMonitoring,
    List<HttpUrl> advertisePeers,
    List<ServerUrl> advertiseClients) {
  public Addresses {
    listenPeers = List.copyOf(listenPeers);
    listenClients = List.copyOf(listenClients);
    listenHttp = List.copyOf(listenHttp);
    listenMonitoring = List.copyOf(listenMonitoring);
    advertisePeers = List.copyOf(advertisePeers);
    advertiseClients = List.copyOf(advertiseClients);
  }

  /// Reads the flags.
  ///
  /// @param defaultHost the address that other machines use for this one
  /// @throws FlagException if an address cannot be used, or the flags contradict each other
  static Addresses from(ServerFlags flags, Supplier<Optional<String>> defaultHost) {
    if (flags.isGiven(EtcdFlag.LISTEN_CLIENT_URLS)
        && !flags.isGiven(EtcdFlag.ADVERTISE_CLIENT_URLS)) {
      throw new FlagException(
          "--listen-client-urls requires --advertise-client-urls, which is published to clients");
    }
    List<HttpUrl> listenPeers = peers(flags, EtcdFlag.LISTEN_PEER_URLS);
    listenPeers.forEach(url -> requireIpAddress(url, EtcdFlag.LISTEN_PEER_URLS));
    List<ServerUrl> listenClients = listening(flags, EtcdFlag.LISTEN_CLIENT_URLS);
    requireAny(listenClients, EtcdFlag.LISTEN_CLIENT_URLS);
    List<ServerUrl> listenHttp = listening(flags, EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
    refuseShared(listenHttp, listenClients);
    return new Addresses(
        listenPeers,
        listenClients,
        listenHttp,
        listening(flags, EtcdFlag.LISTEN_METRICS_URLS),
        advertisePeers(flags, listenPeers, defaultHost),
        advertiseClients(flags, listenClients, defaultHost));
  }

  /// All addresses on which the server listens for anyone but its peers.
  public Stream<ServerUrl> listenAll() {
    return Stream.of(listenClients, listenHttp, listenMonitoring).flatMap(List::stream);
  }

  private static List<HttpUrl> advertisePeers(
      ServerFlags flags, List<HttpUrl> listen, Supplier<Optional<String>> defaultHost) {
    EtcdFlag flag = EtcdFlag.INITIAL_ADVERTISE_PEER_URLS;
    return peers(flags, flag).stream()
        .map(url -> forOthers(url, flag, listen, defaultHost).reachable(source(flag)))
        .toList();
  }

  private static List<ServerUrl> advertiseClients(
      ServerFlags flags, List<ServerUrl> listen, Supplier<Optional<String>> defaultHost) {
    EtcdFlag flag = EtcdFlag.ADVERTISE_CLIENT_URLS;
    List<ServerUrl> urls = urls(flags, flag);
    requireAny(urls, flag);
    return urls.stream()
        .<ServerUrl>map(url ->
            url instanceof HttpUrl http
                ? forOthers(http, flag, listen, defaultHost).announced(source(flag))
                : url)
        .toList();
  }

  /// As in etcd, a server that listens on all addresses of the machine does not advertise the
  /// default, `localhost`, but an address that other machines can use.
  private static HttpUrl forOthers(
      HttpUrl advertised,
      EtcdFlag flag,
      List<? extends ServerUrl> listen,
      Supplier<Optional<String>> defaultHost) {
    return advertised.toString().equals(flag.defaultText())
            && listen.getFirst() instanceof HttpUrl first
            && first.host().equals("0.0.0.0")
        ? defaultHost
            .get()
            .map(host -> new HttpUrl(advertised.tls(), host, first.port()))
            .orElse(advertised)
        : advertised;
  }

  private static List<ServerUrl> listening(ServerFlags flags, EtcdFlag flag) {
    List<ServerUrl> urls = urls(flags, flag);
    urls.forEach(url -> requireIpAddress(url, flag));
    return urls;
  }

  private static void refuseShared(List<ServerUrl> http, List<ServerUrl> clients) {
    for (ServerUrl url : http) {
      if (clients.stream().anyMatch(other -> other.withoutTls().equals(url.withoutTls()))) {
        throw HttpUrl.refused(
            url.toString(),
            source(EtcdFlag.LISTEN_CLIENT_HTTP_URLS),
            "--listen-client-urls contains the same address; use another port");
      }
    }
  }

  private static List<HttpUrl> peers(ServerFlags flags, EtcdFlag flag) {
    List<HttpUrl> urls =
        flags.list(flag).stream()
            .map(text -> HttpUrl.parse(text, source(flag)))
            .distinct()
            .toList();
    requireAny(urls, flag);
    return urls;
  }

  private static List<ServerUrl> urls(ServerFlags flags, EtcdFlag flag) {
    return flags.list(flag).stream()
        .map(text -> ServerUrl.parse(text, source(flag)))
        .distinct()
        .toList();
  }

  private static void requireAny(List<? extends ServerUrl> urls, EtcdFlag flag) {
    if (urls.isEmpty()) {
      throw new FlagException("%s is empty: use %s".formatted(source(flag), flag.type().allowed()));
    }
  }

  private static void requireIpAddress(ServerUrl url, EtcdFlag flag) {
    if (!url.host().equals("localhost") && !isIpAddress(url.host())) {
      throw HttpUrl.refused(
          url.toString(),
          source(flag),
          "the host must be an IP address or localhost; use 0.0.0.0 for all addresses");
    }
  }

  /// Does not use DNS.
  private static boolean isIpAddress(String host) {
    try {
      return !InetAddress.ofLiteral(host).getHostAddress().isEmpty();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static String source(EtcdFlag flag) {
    return "--" + flag.flagName();
  }
}
