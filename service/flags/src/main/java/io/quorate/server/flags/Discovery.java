package io.quorate.server.flags;

import io.quorate.client.Credentials;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.TlsOptions.Trust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// How the first members of a cluster find each other, if `--initial-cluster` does not list them.
public sealed interface Discovery {
  /// SRV records of a domain.
  ///
  /// @param service suffix of the name of the service; may be empty
  record Dns(String domain, String service) implements Discovery {
    private static final String DOMAIN = "[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*";

    public Dns {
      domain = domain.replaceFirst("\\.$", "");
      if (!domain.matches(DOMAIN)) {
        throw invalid(domain, EtcdFlag.DISCOVERY_SRV, "a domain such as example.com");
      }
      if (!service.matches("[A-Za-z0-9_-]*")) {
        throw invalid(service, EtcdFlag.DISCOVERY_SRV_NAME, "letters, digits and dashes");
      }
    }
  }

  /// Keys in another cluster, where each member registers itself.
  ///
  /// @param token name of the new cluster, a part of the keys
  /// @param endpoints `host:port`, `http://host:port` or `https://host:port`
  /// @param timeout for a request, including the time to connect
  record Registry(String token, List<String> endpoints, Duration timeout, Access access)
      implements Discovery {
    public Registry {
      endpoints = List.copyOf(endpoints);
      if (!token.matches("[^/\\s]+") || token.equals(".") || token.equals("..")) {
        throw invalid(token, EtcdFlag.DISCOVERY_TOKEN, "a name without slashes and blanks");
      }
    }
  }

  /// TLS and the user for a [Registry].
  ///
  /// @param tls whether endpoints without `http://` and `https://` use TLS
  record Access(
      boolean tls,
      Optional<Path> authorities,
      Optional<KeyPairFiles> certificate,
      Trust trust,
      Optional<Credentials> user) {
    private static Access from(ServerFlags flags) {
      Optional<KeyPairFiles> certificate =
          flags.keyPair(EtcdFlag.DISCOVERY_CERT, EtcdFlag.DISCOVERY_KEY);
      Optional<Path> authorities = flags.file(EtcdFlag.DISCOVERY_CACERT);
      boolean trusting = flags.bool(EtcdFlag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY);
      return new Access(
          !flags.bool(EtcdFlag.DISCOVERY_INSECURE_TRANSPORT)
              || certificate.isPresent()
              || authorities.isPresent()
              || trusting,
          authorities,
          certificate,
          trusting ? Trust.ANYBODY : Trust.VERIFIED,
          Optional.of(flags.text(EtcdFlag.DISCOVERY_USER))
              .filter(user -> !user.isEmpty())
              .map(user -> new Credentials(user, flags.text(EtcdFlag.DISCOVERY_PASSWORD))));
    }
  }

  /// The chosen way; empty if `--initial-cluster` or its default is used.
  ///
  /// @throws FlagException if the flags contradict each other
  static Optional<Discovery> from(ServerFlags flags) {
    Predicate<EtcdFlag> isSet = flag -> flags.isGiven(flag) && !flags.text(flag).isBlank();
    List<String> ways =
        Stream.of(EtcdFlag.INITIAL_CLUSTER, EtcdFlag.DISCOVERY_ENDPOINTS, EtcdFlag.DISCOVERY_SRV)
            .filter(isSet)
            .map(flag -> "--" + flag.flagName())
            .toList();
    if (ways.size() > 1) {
      throw new FlagException(
          "%s cannot be combined: choose one way to find the first members"
              .formatted(String.join(" and ", ways)));
    }
    if (isSet.test(EtcdFlag.DISCOVERY_TOKEN) != isSet.test(EtcdFlag.DISCOVERY_ENDPOINTS)) {
      throw new FlagException("--discovery-endpoints and --discovery-token require each other");
    }
    if (isSet.test(EtcdFlag.DISCOVERY_SRV)) {
      return Optional.of(
          new Dns(flags.text(EtcdFlag.DISCOVERY_SRV), flags.text(EtcdFlag.DISCOVERY_SRV_NAME)));
    }
    return isSet.test(EtcdFlag.DISCOVERY_TOKEN) ? Optional.of(registry(flags)) : Optional.empty();
  }

  private static Registry registry(ServerFlags flags) {
    if (flags.text(EtcdFlag.INITIAL_CLUSTER_STATE).equals("existing")) {
      throw new FlagException(
          "--discovery-token is for new clusters; to join an existing one, list its members in"
              + " --initial-cluster");
    }
    return new Registry(
        flags.text(EtcdFlag.DISCOVERY_TOKEN),
        flags.list(EtcdFlag.DISCOVERY_ENDPOINTS),
        flags
            .duration(EtcdFlag.DISCOVERY_DIAL_TIMEOUT)
            .plus(flags.duration(EtcdFlag.DISCOVERY_REQUEST_TIMEOUT)),
        Access.from(flags));
  }

  private static FlagException invalid(String value, EtcdFlag flag, String allowed) {
    return new FlagException(
        "invalid value %s for --%s: use %s"
            .formatted(FlagParser.quote(value), flag.flagName(), allowed));
  }
}
