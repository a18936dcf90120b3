package io.quorate.server.start.discovery;

import io.quorate.server.flags.Discovery;
import io.quorate.server.flags.EtcdFlag;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the first members in SRV records: `_etcd-server-ssl._tcp.DOMAIN` for peers with TLS, and
/// `_etcd-server._tcp.DOMAIN` for others. Each record is the peer address of one member.
///
/// All members must compute the same ids from the records, so the addresses are used as they are.
final class DnsDiscovery {
  private final SrvRecords records;

  DnsDiscovery(SrvRecords records) {
    this.records = records;
  }

  Map<EtcdFlag, String> find(Discovery.Dns dns, ServerOptions options) {
    String secure = service("_etcd-server-ssl", dns);
    String plain = service("_etcd-server", dns);
    List<HttpUrl> members = new ArrayList<>();
    records.named(secure).forEach(each -> members.add(new HttpUrl(true, each.host(), each.port())));
    records.named(plain).forEach(each -> members.add(new HttpUrl(each.host(), each.port())));
    if (members.isEmpty()) {
      throw new FlagException(
          "DNS has no SRV records %s or %s: create one for each first member, such as '%s. SRV 0 0 2380 server1.%s.'"
              .formatted(secure, plain, plain, dns.domain()));
    }
    HttpUrl self = self(members, options.addresses().advertisePeers(), secure + " and " + plain);
    String cluster =
        members.stream()
            .map(member -> (member.equals(self) ? options.name() : name(member)) + "=" + member)
            .collect(Collectors.joining(","));
    return Map.of(
        EtcdFlag.INITIAL_CLUSTER, cluster, EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, self.toString());
  }

  static String service(String name, Discovery.Dns dns) {
    String suffix = dns.service().isEmpty() ? "" : "-" + dns.service();
    return "%s%s._tcp.%s".formatted(name, suffix, dns.domain());
  }

  /// A name for another member. It is only used until that member has published its own.
  private static String name(HttpUrl member) {
    return member.host() + ":" + member.port();
  }

  private static HttpUrl self(List<HttpUrl> members, List<HttpUrl> advertised, String names) {
    List<HttpUrl> own =
        members.stream()
            .filter(member -> advertised.stream().anyMatch(url -> leadToSameServer(member, url)))
            .toList();
    if (own.isEmpty()) {
      throw new FlagException(
          "the SRV records %s contain %s, but not --initial-advertise-peer-urls, %s: correct one of them"
              .formatted(names, members, advertised));
    } else if (own.size() > 1) {
      throw new FlagException(
          "the SRV records %s contain this server %d times, as %s: keep one record for each server"
              .formatted(names, own.size(), own));
    }
    return own.getFirst();
  }

  private static boolean leadToSameServer(HttpUrl member, HttpUrl advertised) {
    return member.tls() == advertised.tls()
        && member.port() == advertised.port()
        && (member.host().equalsIgnoreCase(advertised.host())
            || !Collections.disjoint(resolved(member.host()), resolved(advertised.host())));
  }

  private static Set<InetAddress> resolved(String host) {
    try {
      return Set.copyOf(Arrays.asList(InetAddress.getAllByName(host)));
    } catch (UnknownHostException _) {
      return Set.of();
    }
  }
}
