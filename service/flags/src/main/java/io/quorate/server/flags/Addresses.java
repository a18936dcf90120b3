package io.quorate.server.flags;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The addresses of a server. The hosts of listening addresses are IP addresses or `localhost`.
///
/// @param listenKeyspaces addresses for clients whose requests use another keyspace than the
///   default
/// @param listenHttp separate addresses for clients that use HTTP without gRPC. If there are any,
///   [#listenClients] serves only gRPC
/// @param listenMonitoring additional addresses for metrics and health; may be empty
public record Addresses(
    List<HttpUrl> listenPeers,
    List<ServerUrl> listenClients,
    List<OfKeyspace> listenKeyspaces,
    List<ServerUrl> listenHttp,
    List<ServerUrl> listenMonitoring,
    List<HttpUrl> advertisePeers,
    List<ServerUrl> advertiseClients) {
  /// An address that selects a keyspace for clients that cannot name one.
  public record OfKeyspace(String keyspace, ServerUrl url) {}

  public Addresses {
    listenKeyspaces = List.copyOf(listenKeyspaces);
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
    // etcd demands this only on the command line.
    if (flags.file().isEmpty()
        && flags.isGiven(EtcdFlag.LISTEN_CLIENT_URLS)
        && !flags.isGiven(EtcdFlag.ADVERTISE_CLIENT_URLS)) {
      throw new FlagException(
          "--listen-client-urls requires --advertise-client-urls, which is published to clients");
    }
    List<HttpUrl> listenPeers = peers(flags, EtcdFlag.LISTEN_PEER_URLS);
    listenPeers.forEach(url -> requireIpAddress(url, EtcdFlag.LISTEN_PEER_URLS));
    List<ServerUrl> listenClients = listening(flags, EtcdFlag.LISTEN_CLIENT_URLS);
    requireAny(listenClients, EtcdFlag.LISTEN_CLIENT_URLS);
    List<ServerUrl> listenHttp = listening(flags, EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
    List<OfKeyspace> listenKeyspaces = ofKeyspaces(flags);
    Map<ServerUrl, EtcdFlag> taken = new HashMap<>();
    listenClients.forEach(url -> taken.put(url.withoutTls(), EtcdFlag.LISTEN_CLIENT_URLS));
    listenHttp.forEach(url -> take(url, EtcdFlag.LISTEN_CLIENT_HTTP_URLS, taken));
    listenKeyspaces.forEach(each -> take(each.url(), EtcdFlag.LISTEN_KEYSPACE_URLS, taken));
    return new Addresses(
        listenPeers,
        listenClients,
        listenKeyspaces,
        listenHttp,
        listening(flags, EtcdFlag.LISTEN_METRICS_URLS),
        advertisePeers(flags, listenPeers, defaultHost),
        advertiseClients(flags, listenClients, defaultHost));
  }

  /// The addresses of [#listenKeyspaces].
  public List<ServerUrl> keyspaceUrls() {
    return listenKeyspaces.stream().map(OfKeyspace::url).toList();
  }

  /// All addresses on which the server listens for anyone but its peers.
  public Stream<ServerUrl> listenAll() {

    return Stream.of(listenClients, keyspaceUrls(), listenHttp, listenMonitoring)
        .flatMap(List::stream);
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

  private static List<OfKeyspace> ofKeyspaces(ServerFlags flags) {
    EtcdFlag flag = EtcdFlag.LISTEN_KEYSPACE_URLS;
    List<OfKeyspace> addresses = new ArrayList<>();
    for (String text : flags.list(flag)) {
      int equals = text.indexOf('=');
      if (equals <= 0) {
        throw HttpUrl.refused(
            text, source(flag), "name the keyspace, as in events=http://127.0.0.1:2479");
      }
      ServerUrl url = ServerUrl.parse(text.substring(equals + 1).strip(), source(flag));
      requireIpAddress(url, flag);
      addresses.add(new OfKeyspace(text.substring(0, equals).strip(), url));
    }
    return addresses;
  }

  /// @param taken the flags that have addresses already
  private static void take(ServerUrl url, EtcdFlag flag, Map<ServerUrl, EtcdFlag> taken) {
    EtcdFlag other = taken.put(url.withoutTls(), flag);
    if (other != null) {
      throw HttpUrl.refused(
          url.toString(),
          source(flag),
          source(other) + " contains the same address; use another port");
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
