package io.quorate.server.flags;

import io.quorate.net.tls.AllowedNames;
import io.quorate.net.tls.CipherSuites;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.TlsOptions;
import io.quorate.net.tls.TlsOptions.Origin;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.net.tls.TlsVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Creates [Security] from the flags.
final class SecurityFlags {
  private final ServerFlags flags;
  private final Path dataFolder;
  private final List<String> warnings = new ArrayList<>();

  SecurityFlags(ServerFlags flags, Path dataFolder) {
    this.flags = flags;
    this.dataFolder = dataFolder;
  }

  /// The flags for clients, or those for peers.
  ///
  /// @param fixture directory of the self-signed certificate, as in etcd
  /// @param demands flags that are only useful if the other side presents a certificate
  private record Names(
      EtcdFlag certificate,
      EtcdFlag key,
      EtcdFlag authorities,
      EtcdFlag revoked,
      EtcdFlag auto,
      String fixture,
      List<EtcdFlag> demands) {}

  private static final Names CLIENTS =
      new Names(
          EtcdFlag.CERT_FILE,
          EtcdFlag.KEY_FILE,
          EtcdFlag.TRUSTED_CA_FILE,
          EtcdFlag.CLIENT_CRL_FILE,
          EtcdFlag.AUTO_TLS,
          "client",
          List.of(
              EtcdFlag.CLIENT_CERT_AUTH,
              EtcdFlag.CLIENT_CRL_FILE,
              EtcdFlag.CLIENT_CERT_ALLOWED_CN,
              EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME));

  private static final Names PEERS =
      new Names(
          EtcdFlag.PEER_CERT_FILE,
          EtcdFlag.PEER_KEY_FILE,
          EtcdFlag.PEER_TRUSTED_CA_FILE,
          EtcdFlag.PEER_CRL_FILE,
          EtcdFlag.PEER_AUTO_TLS,
          "peer",
          List.of(
              EtcdFlag.PEER_CLIENT_CERT_AUTH,
              EtcdFlag.PEER_CRL_FILE,
              EtcdFlag.PEER_CERT_ALLOWED_CN,
              EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME));

  /// The addresses in a flag.
  private record Listening(EtcdFlag flag, List<? extends ServerUrl> urls) {}

  /// Reads the settings. As in etcd, monitoring uses the certificate for clients.
  Security read(Addresses addresses) {
    Security.Side clients =
        side(
            CLIENTS,
            List.of(
                new Listening(EtcdFlag.LISTEN_CLIENT_URLS, addresses.listenClients()),
                new Listening(EtcdFlag.LISTEN_KEYSPACE_URLS, addresses.keyspaceUrls()),
                new Listening(EtcdFlag.LISTEN_CLIENT_HTTP_URLS, addresses.listenHttp()),
                new Listening(EtcdFlag.LISTEN_METRICS_URLS, addresses.listenMonitoring()),
                new Listening(EtcdFlag.ZOOKEEPER_TLS_LISTEN, listenZooKeeper())),
            Optional.empty(),
            allowed(EtcdFlag.CLIENT_CERT_ALLOWED_CN, EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME),
            Origin.ANYWHERE);
    Security.Side peers =
        side(
            PEERS,
            List.of(new Listening(EtcdFlag.LISTEN_PEER_URLS, addresses.listenPeers())),
            flags.keyPair(EtcdFlag.PEER_CLIENT_CERT_FILE, EtcdFlag.PEER_CLIENT_KEY_FILE),
            allowed(EtcdFlag.PEER_CERT_ALLOWED_CN, EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME),
            peerOrigin());
    return new Security(clients, peers, warnings.stream().distinct().toList());
  }

  private List<HttpUrl> listenZooKeeper() {
    return ZooKeeperOptions.address(flags, EtcdFlag.ZOOKEEPER_TLS_LISTEN).stream()
        .filter(_ -> ZooKeeperTls.of(flags).isEmpty())
        .map(address -> new HttpUrl(true, address.host(), address.port()))
        .toList();
  }

  /// @param listening all addresses that use the certificate
  private Security.Side side(
      Names names,
      List<Listening> listening,
      Optional<KeyPairFiles> dialing,
      AllowedNames allowed,
      Origin origin) {
    Optional<KeyPairFiles> own = flags.keyPair(names.certificate, names.key);
    Optional<Security.SelfSigned> selfSigned = Optional.empty();
    if (flags.bool(names.auto)) {
      if (own.isPresent()) {
        warnings.add(
            "--%s has no effect, because --%s is given"
                .formatted(names.auto.flagName(), names.certificate.flagName()));
      } else {
        refuseDemandsWithSelfSigned(names);
        selfSigned = Optional.of(selfSigned(names, listening));
        own = selfSigned.map(Security.SelfSigned::files);
      }
    }
    Optional<Path> authorities = flags.file(names.authorities);
    if (authorities.isEmpty()) {
      refuseDemands(names);
    }
    for (Listening each : listening) {
      checkAddresses(names, each, own.isPresent());
    }
    TlsOptions tls =
        new TlsOptions(
            own,
            dialing,
            authorities,
            selfSigned.isPresent() ? Trust.ANYBODY : Trust.VERIFIED,
            flags.file(names.revoked),
            allowed,
            origin,
            cipherSuites(),
            oldest(),
            newest(),
            List.of());
    return new Security.Side(tls, selfSigned);
  }

  /// Refuses flags that check certificates of the other side, because self-signed certificates do
  /// not prove an identity.
  private void refuseDemandsWithSelfSigned(Names names) {
    Stream.concat(Stream.of(names.authorities), names.demands.stream())
        .filter(this::isSet)
        .findFirst()
        .ifPresent(demand -> {
          throw new FlagException(
              "--%s cannot be combined with --%s, because self-signed certificates do not prove an identity; use --%s and --%s instead of the former"
                  .formatted(
                      names.auto.flagName(),
                      demand.flagName(),
                      names.certificate.flagName(),
                      names.key.flagName()));
        });
  }

  private void refuseDemands(Names names) {
    names.demands.stream()
        .filter(this::isSet)
        .findFirst()
        .ifPresent(demand -> {
          throw new FlagException(
              "--%s requires --%s, which contains the trusted certificate authorities"
                  .formatted(demand.flagName(), names.authorities.flagName()));
        });
  }

  private void checkAddresses(Names names, Listening listening, boolean hasCertificate) {
    String source = "--" + listening.flag.flagName();
    List<String> given =
        Stream.concat(
                Stream.of(names.certificate, names.key, names.authorities, names.auto),
                names.demands.stream())
            .filter(this::isSet)
            .map(flag -> "--" + flag.flagName())
            .toList();
    for (ServerUrl url : listening.urls) {
      if (url.tls()) {
        if (!hasCertificate) {
          refuseWithoutCertificate(names, url, source);
        }
        if (listening.urls.contains(url.withoutTls())) {
          throw HttpUrl.refused(url.toString(), source, "the same address is also used for http");
        }
      } else if (!given.isEmpty() && listening.flag != EtcdFlag.LISTEN_METRICS_URLS) {
        warnings.add(
            "%s in %s does not use TLS, although %s is given"
                .formatted(url, source, String.join(", ", given)));
      }
    }
  }

  private static void refuseWithoutCertificate(Names names, ServerUrl url, String source) {
    throw HttpUrl.refused(
        url.toString(),
        source,
        "%s requires --%s and --%s, or --%s"
            .formatted(
                url instanceof HttpUrl ? "https" : "unixs",
                names.certificate.flagName(),
                names.key.flagName(),
                names.auto.flagName()));
  }

  private Security.SelfSigned selfSigned(Names names, List<Listening> listening) {
    return new Security.SelfSigned(
        dataFolder.resolve("fixtures").resolve(names.fixture),
        listening.stream()
            .flatMap(each -> each.urls.stream())
            .map(ServerUrl::host)
            .distinct()
            .toList(),
        (int) flags.number(EtcdFlag.SELF_SIGNED_CERT_VALIDITY));
  }

  /// Whether the flag enables or configures anything.
  private boolean isSet(EtcdFlag flag) {
    return flag.type() instanceof FlagType.BooleanValue
        ? flags.bool(flag)
        : !flags.text(flag).isEmpty();
  }

  private AllowedNames allowed(EtcdFlag commonName, EtcdFlag hostName) {
    List<String> commonNames = flags.list(commonName);
    List<String> hostNames = flags.list(hostName);
    if (!commonNames.isEmpty() && !hostNames.isEmpty()) {
      throw new FlagException(
          "--%s cannot be combined with --%s"
              .formatted(commonName.flagName(), hostName.flagName()));
    } else if (!commonNames.isEmpty()) {
      return new AllowedNames.CommonNames(commonNames);
    }
    return hostNames.isEmpty() ? AllowedNames.any() : new AllowedNames.HostNames(hostNames);
  }

  private Origin peerOrigin() {
    return flags.bool(EtcdFlag.PEER_SKIP_CLIENT_SAN_VERIFICATION)
        ? Origin.ANYWHERE
        : Origin.CERTIFIED;
  }

  /// Fewer suites are as secure, but an empty list would mean all of them.
  private List<String> cipherSuites() {
    List<String> given = flags.list(EtcdFlag.CIPHER_SUITES);
    List<String> names = given.stream().filter(CipherSuites::isKnown).toList();
    for (String name : given) {
      if (names.isEmpty()) {
        throw new FlagException(
            "unknown cipher suite %s in --cipher-suites: supported are %s"
                .formatted(FlagParser.quote(name), String.join(", ", CipherSuites.names())));
      } else if (!names.contains(name)) {
        warnings.add(
            "ignored unsupported cipher suite %s in --cipher-suites"
                .formatted(FlagParser.quote(name)));
      }
    }
    if (!names.isEmpty() && oldest() == TlsVersion.TLS_1_3) {
      throw new FlagException(
          "--cipher-suites applies only to TLS 1.2, which --tls-min-version=TLS1.3 disables;"
              + " remove one of the two flags");
    }
    return names;
  }

  private TlsVersion oldest() {
    return version(EtcdFlag.TLS_MIN_VERSION).orElse(TlsVersion.TLS_1_2);
  }

  private TlsVersion newest() {
    TlsVersion newest = version(EtcdFlag.TLS_MAX_VERSION).orElse(TlsVersion.TLS_1_3);
    if (newest.compareTo(oldest()) < 0) {
      throw new FlagException(
          "--tls-min-version %s is higher than --tls-max-version %s"
              .formatted(
                  flags.text(EtcdFlag.TLS_MIN_VERSION), flags.text(EtcdFlag.TLS_MAX_VERSION)));
    }
    return newest;
  }

  private Optional<TlsVersion> version(EtcdFlag flag) {
    return switch (flags.text(flag)) {
      case "TLS1.2" -> Optional.of(TlsVersion.TLS_1_2);
      case "TLS1.3" -> Optional.of(TlsVersion.TLS_1_3);
      default -> Optional.empty();
    };
  }
}
