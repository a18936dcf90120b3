package io.quorate.server.flags;

import java.util.HashSet;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The keys of etcd's configuration file and their flags. Most keys have the name of their flag.
/// Others are in sections, such as `client-transport-security.cert-file` for `--cert-file`.
final class ConfigKeys {
  private static final Map<String, EtcdFlag> FLAGS = new TreeMap<>();
  private static final Set<String> SECTIONS = new HashSet<>();

  /// Parts of the keys that decide who has access, where the data are, and who replicates them.
  private static final Pattern PROTECTIVE =
      Pattern.compile(
          "secur|cert|tls|auth|crl|cipher|ca-file|whitelist|listen|sasl|kerberos|audit|(data|wal).?dir"
              + "|initial.cluster|cluster.version|discovery.(srv|token|endpoints)");

  static {
    for (EtcdFlag flag : EtcdFlag.values()) {
      FLAGS.put(flag.flagName(), flag);
    }
    FLAGS.keySet().removeAll(Set.of("config-file", "version"));
    // A spelling that etcd 3.5 expects in files only.
    FLAGS.put(
        "experimental-snapshot-catch-up-entries", EtcdFlag.EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES);
    section(
        "client-transport-security",
        Map.of(
            "cert-file", EtcdFlag.CERT_FILE,
            "key-file", EtcdFlag.KEY_FILE,
            "client-cert-file", EtcdFlag.CLIENT_CERT_FILE,
            "client-key-file", EtcdFlag.CLIENT_KEY_FILE,
            "client-cert-auth", EtcdFlag.CLIENT_CERT_AUTH,
            "trusted-ca-file", EtcdFlag.TRUSTED_CA_FILE,
            "auto-tls", EtcdFlag.AUTO_TLS,
            "allowed-cn", EtcdFlag.CLIENT_CERT_ALLOWED_CN,
            "allowed-hostname", EtcdFlag.CLIENT_CERT_ALLOWED_HOSTNAME));
    section(
        "peer-transport-security",
        Map.of(
            "cert-file", EtcdFlag.PEER_CERT_FILE,
            "key-file", EtcdFlag.PEER_KEY_FILE,
            "client-cert-file", EtcdFlag.PEER_CLIENT_CERT_FILE,
            "client-key-file", EtcdFlag.PEER_CLIENT_KEY_FILE,
            "client-cert-auth", EtcdFlag.PEER_CLIENT_CERT_AUTH,
            "trusted-ca-file", EtcdFlag.PEER_TRUSTED_CA_FILE,
            "auto-tls", EtcdFlag.PEER_AUTO_TLS,
            "allowed-cn", EtcdFlag.PEER_CERT_ALLOWED_CN,
            "allowed-hostname", EtcdFlag.PEER_CERT_ALLOWED_HOSTNAME,
            "skip-client-san-verification", EtcdFlag.PEER_SKIP_CLIENT_SAN_VERIFICATION));
    section(
        "socket-options",
        Map.of(
            "reuse-port", EtcdFlag.SOCKET_REUSE_PORT,
            "reuse-address", EtcdFlag.SOCKET_REUSE_ADDRESS));
    section("discovery-config", Map.of("token", EtcdFlag.DISCOVERY_TOKEN));
    section(
        "discovery-config.client",
        Map.of(
            "endpoints", EtcdFlag.DISCOVERY_ENDPOINTS,
            "dial-timeout", EtcdFlag.DISCOVERY_DIAL_TIMEOUT,
            "request-timeout", EtcdFlag.DISCOVERY_REQUEST_TIMEOUT,
            "keepalive-time", EtcdFlag.DISCOVERY_KEEPALIVE_TIME,
            "keepalive-timeout", EtcdFlag.DISCOVERY_KEEPALIVE_TIMEOUT));
    section(
        "discovery-config.client.secure",
        Map.of(
            "cert", EtcdFlag.DISCOVERY_CERT,
            "key", EtcdFlag.DISCOVERY_KEY,
            "cacert", EtcdFlag.DISCOVERY_CACERT,
            "insecure-transport", EtcdFlag.DISCOVERY_INSECURE_TRANSPORT,
            "insecure-skip-tls-verify", EtcdFlag.DISCOVERY_INSECURE_SKIP_TLS_VERIFY));
    section(
        "discovery-config.client.auth",
        Map.of(
            "username", EtcdFlag.DISCOVERY_USER,
            "password", EtcdFlag.DISCOVERY_PASSWORD));
  }

  private ConfigKeys() {}

  private static void section(String name, Map<String, EtcdFlag> keys) {
    SECTIONS.add(name);
    keys.forEach((key, flag) -> {
      FLAGS.remove(flag.flagName());
      FLAGS.put(name + "." + key, flag);
    });
  }

  static boolean isSection(String key) {
    return SECTIONS.contains(key);
  }

  /// The flag of a key.
  ///
  /// @param key with its sections, separated by dots
  static Optional<EtcdFlag> flag(String key) {
    return Optional.ofNullable(FLAGS.get(key));
  }

  /// Whether ignoring an unknown key could weaken security or durability.
  static boolean looksProtective(String unknown) {
    return !unknown.endsWith("skip-client-san-verification")
        && PROTECTIVE.matcher(unknown + " " + nearest(unknown).orElse("")).find();
  }

  /// The flag that gives all the protection that an unknown key of widespread files asks for.
  static Optional<EtcdFlag> substitute(String unknown) {
    return flag(unknown.replaceFirst("\\.(ca-file|peer-client-cert-auth)$", ".trusted-ca-file"));
  }

  /// The key that a user probably means by an unknown one: that of the flag with this name, the
  /// same key in another section, or one with a similar name.
  static Optional<String> nearest(String unknown) {
    String name = unknown.substring(unknown.lastIndexOf('.') + 1);
    return FLAGS.entrySet().stream()
        .filter(known -> known.getValue().flagName().equals(name))
        .map(Entry::getKey)
        .findFirst()
        .or(() -> FLAGS.keySet().stream().filter(key -> key.endsWith("." + name)).findFirst())
        .or(() -> NearestName.of(unknown, FLAGS.keySet()))
        .or(() -> unknown.equals(name) ? NearestName.of(name, SECTIONS) : Optional.empty());
  }
}
