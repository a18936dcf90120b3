package io.quorate.server.flags;

import io.quorate.bytes.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/// Translates the settings of ZooKeeper's configuration file that concern clients into flags. Those
/// for key stores and for the JAAS file have none, which keeps passwords out of the flags.
final class ZooCfg {
  private static final int BYTES_MAX = 1 << 20;
  private static final int MIN_TICKS = 2;
  private static final int MAX_TICKS = 20;
  private static final String EVERY_ADDRESS = "0.0.0.0";
  private static final String MAX_BUFFER = "jute.maxbuffer";
  private static final String SASL_PROVIDER =
      "org.apache.zookeeper.server.auth.SASLAuthenticationProvider";
  private static final String WHITELIST = "4lw.commands.whitelist";

  /// Settings whose values are those of their flags.
  private static final Map<String, EtcdFlag> SAME =
      new TreeMap<>(
          Map.of(
              "readonlymode.enabled", EtcdFlag.ZOOKEEPER_READ_ONLY_MODE,
              "security.auth_to_local", EtcdFlag.ZOOKEEPER_KERBEROS_AUTH_TO_LOCAL,
              "java.security.auth.login.config", EtcdFlag.ZOOKEEPER_JAAS_FILE,
              "X509AuthenticationProvider.superUser", EtcdFlag.ZOOKEEPER_X509_SUPERUSER,
              "DigestAuthenticationProvider.superDigest", EtcdFlag.ZOOKEEPER_SUPER_DIGEST,
              "kerberos.removeHostFromPrincipal", EtcdFlag.ZOOKEEPER_KERBEROS_REMOVE_HOST,
              "kerberos.removeRealmFromPrincipal", EtcdFlag.ZOOKEEPER_KERBEROS_REMOVE_REALM));

  private final Path file;

  /// The settings that were not used so far.
  private final SortedMap<String, String> unused;

  private final Map<EtcdFlag, ConfigFile.Setting> flags = new EnumMap<>(EtcdFlag.class);
  private final List<String> warnings = new ArrayList<>();
  private final Optional<String> jaasSection;
  private final Optional<String> superPassword;
  private final Optional<ZooKeeperTls> tls;

  /// @param given the flags, which override the file
  /// @throws FlagException if the file cannot be read, or has invalid numbers
  ZooCfg(Path file, ServerFlags given) {
    this.file = file;
    this.unused = properties(file);
    SAME.forEach((key, flag) -> take(key).ifPresent(value -> setIfValid(flag, value, key)));
    // ZooKeeper always answers srvr.
    take(WHITELIST)
        .ifPresent(
            words -> set(EtcdFlag.ZOOKEEPER_4LW_COMMANDS_WHITELIST, words + ",srvr", WHITELIST));
    readAddresses();
    readLimits();
    readTimeouts();
    readSecurity();
    readSuperusers();
    boolean hasJaas = isSet(EtcdFlag.ZOOKEEPER_JAAS_FILE, given);
    this.jaasSection = hasJaas ? take("sasl.serverconfig") : Optional.empty();
    this.superPassword =
        hasJaas ? take("SASLAuthenticationProvider.superPassword") : Optional.empty();
    if (hasJaas
        || isSet(EtcdFlag.ZOOKEEPER_KERBEROS_KEYTAB, given)
        || isSet(EtcdFlag.ZOOKEEPER_SASL_USERS_FILE, given)) {
      unused.values().removeIf(SASL_PROVIDER::equals);
    }
    boolean hasCertificate = isSet(EtcdFlag.CERT_FILE, given) || given.bool(EtcdFlag.AUTO_TLS);
    this.tls =
        isSet(EtcdFlag.ZOOKEEPER_TLS_LISTEN, given) && !hasCertificate
            ? ZooKeeperTls.read(file, this::take, warnings::add)
            : Optional.empty();
    unused
        .keySet()
        .forEach(key ->
            warnings.add("ignored %s in %s%s".formatted(FlagParser.quote(key), file, advice(key))));
  }

  Map<EtcdFlag, ConfigFile.Setting> flags() {
    return flags;
  }

  List<String> warnings() {
    return warnings;
  }

  Optional<String> jaasSection() {
    return jaasSection;
  }

  Optional<String> superPassword() {
    return superPassword;
  }

  /// Empty unless the TLS port uses the key stores of this file.
  Optional<ZooKeeperTls> tls() {
    return tls;
  }

  private boolean isSet(EtcdFlag flag, ServerFlags given) {
    return given.isGiven(flag) ? !given.text(flag).isEmpty() : flags.containsKey(flag);
  }

  private static SortedMap<String, String> properties(Path file) {
    Properties read = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new FlagException("%s is larger than 1 MiB: it is not a zoo.cfg".formatted(file));
      }
      read.load(new StringReader(text(bytes)));
    } catch (IOException e) {
      throw new FlagException("cannot use --zookeeper-config: " + Reason.of(file, e));
    } catch (IllegalArgumentException e) {
      throw new FlagException("%s: %s".formatted(file, String.valueOf(e.getMessage())));
    }
    SortedMap<String, String> settings = new TreeMap<>();
    read.stringPropertyNames()
        .forEach(key -> settings.put(key.strip(), read.getProperty(key, "").strip()));
    return settings;
  }

  /// ZooKeeper itself reads ISO 8859-1.
  private static String text(byte[] bytes) {
    try {
      return TextEncoding.decode(bytes);
    } catch (IllegalArgumentException _) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  private Optional<String> take(String key) {
    return Optional.ofNullable(unused.remove(key)).filter(value -> !value.isEmpty());
  }

  private Optional<Long> takeNumber(String key) {
    return take(key)
        .map(text -> {
          if (!text.matches("[-+]?[0-9]{1,10}")) {
            throw new FlagException(
                "invalid value %s for %s in %s: use a whole number"
                    .formatted(FlagParser.quote(text), key, file));
          }
          return Long.parseLong(text);
        });
  }

  private boolean takeSwitch(String key) {
    return take(key).filter(Boolean::parseBoolean).isPresent();
  }

  private void set(EtcdFlag flag, String value, String key) {
    flags.put(flag, new ConfigFile.Setting(value, "%s in %s".formatted(key, file)));
  }

  /// ZooKeeper starts with any value of these settings, and their defaults grant nothing.
  private void setIfValid(EtcdFlag flag, String value, String key) {
    if (flag.type().read(value).isPresent()) {
      set(flag, value, key);
    } else {
      warnings.add("ignored %s in %s: use %s".formatted(key, file, flag.type().allowed()));
    }
  }

  // ---- limits

  private void readLimits() {
    takeNumber("maxClientCnxns")
        .map(count -> String.valueOf(Math.max(0, count)))
        .ifPresent(count -> set(EtcdFlag.ZOOKEEPER_MAX_CLIENT_CNXNS, count, "maxClientCnxns"));
    take(MAX_BUFFER)
        .map(this::possibleFrameBytes)
        .ifPresent(bytes -> setIfValid(EtcdFlag.ZOOKEEPER_JUTE_MAXBUFFER, bytes, MAX_BUFFER));
  }

  private String possibleFrameBytes(String text) {
    try {
      long wanted = Long.decode(text);
      int possible =
          Math.clamp(wanted, ZooKeeperOptions.FRAME_BYTES_LEAST, ZooKeeperOptions.FRAME_BYTES_MOST);
      if (possible != wanted) {
        warnings.add(
            "%s of %s is %d bytes; using the nearest possible limit, %d bytes"
                .formatted(MAX_BUFFER, file, wanted, possible));
      }
      return String.valueOf(possible);
    } catch (NumberFormatException _) {
      return text;
    }
  }

  // ---- addresses

  private void readAddresses() {
    Optional<String> general = address("clientPort");
    addressOfOwnServer()
        .or(() -> general)
        .ifPresent(address -> set(EtcdFlag.ZOOKEEPER_LISTEN, address, "clientPort"));
    address("secureClientPort")
        .ifPresent(address -> set(EtcdFlag.ZOOKEEPER_TLS_LISTEN, address, "secureClientPort"));
  }

  private Optional<String> address(String key) {
    return takeNumber(key)
        .filter(port -> port > 0)
        .map(port -> {
          String host = take(key + "Address").orElse(EVERY_ADDRESS);
          return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host)
              + ":"
              + port;
        });
  }

  /// Since ZooKeeper 3.5, the address for clients may end the line of the server:
  /// `server.1=a:2888:3888;2181`.
  private Optional<String> addressOfOwnServer() {
    Map<String, String> servers =
        take("dynamicConfigFile").map(name -> properties(path(name))).orElse(unused);
    return ownId()
        .map(id -> servers.get("server." + id))
        .map(line -> line.split(";"))
        .filter(parts -> parts.length > 1 && !parts[1].isBlank())
        .map(parts -> parts[1].strip())
        .map(address -> address.contains(":") ? address : EVERY_ADDRESS + ":" + address);
  }

  private Optional<String> ownId() {
    try {
      return Optional.of(
          Files.readString(path(unused.getOrDefault("dataDir", "")).resolve("myid")).strip());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private Path path(String name) {
    return LogOptions.path(name, file.toString());
  }

  // ---- sessions

  private void readTimeouts() {
    Optional<Long> tick = takeNumber("tickTime");
    readTimeout(
        "minSessionTimeout",
        EtcdFlag.ZOOKEEPER_MIN_SESSION_TIMEOUT,
        tick.map(millis -> MIN_TICKS * millis));
    readTimeout(
        "maxSessionTimeout",
        EtcdFlag.ZOOKEEPER_MAX_SESSION_TIMEOUT,
        tick.map(millis -> MAX_TICKS * millis));
  }

  private void readTimeout(String key, EtcdFlag flag, Optional<Long> byTicks) {
    long least = ZooKeeperOptions.SESSION_TIMEOUT_LEAST.toMillis();
    takeNumber(key)
        .filter(millis -> millis >= 0)
        .or(() -> byTicks)
        .ifPresent(millis -> {
          if (millis < least) {
            warnings.add(
                "%s of %s is %d ms; using the shortest possible one, %d ms"
                    .formatted(key, file, millis, least));
          }
          set(flag, Math.max(millis, least) + "ms", key);
        });
  }

  // ---- security

  private void readSecurity() {
    if (unused.remove("skipACL", "yes")) { // ZooKeeper ignores any other value
      set(EtcdFlag.ZOOKEEPER_SKIP_ACL, "true", "skipACL");
    }
    if (takeSwitch("audit.enable")) {
      set(EtcdFlag.ZOOKEEPER_AUDIT_LOG, "stderr", "audit.enable");
    }
    if (takeSwitch("enforce.auth.enabled")) {
      String schemes =
          take("enforce.auth.schemes")
              .orElseThrow(() ->
                  new FlagException(
                      "enforce.auth.enabled in %s needs enforce.auth.schemes".formatted(file)));
      set(EtcdFlag.ZOOKEEPER_REQUIRE_AUTH, schemes, "enforce.auth.schemes");
    }
    if (takeSwitch("sessionRequireClientSASLAuth")) {
      set(EtcdFlag.ZOOKEEPER_REQUIRE_AUTH, "sasl", "sessionRequireClientSASLAuth");
    }
  }

  private void readSuperusers() {
    List<String> names = new ArrayList<>();
    for (String key : List.copyOf(unused.keySet())) {
      if (key.equals("superUser") || key.startsWith("superUser.")) {
        take(key).ifPresent(names::add);
      }
    }
    if (!names.isEmpty()) {
      set(EtcdFlag.ZOOKEEPER_SASL_SUPERUSERS, String.join(",", names), "superUser");
    }
  }

  private String advice(String key) {
    if (key.startsWith("server.")) {
      return "; --initial-cluster names the members";
    } else if (key.startsWith("ssl.quorum.") || key.equals("sslQuorum")) {
      return "; TLS between members uses --peer-cert-file and --peer-key-file";
    } else if (key.startsWith("ssl.") && tls.isEmpty()) {
      return "; TLS uses --cert-file, --key-file and --trusted-ca-file";
    } else if (key.startsWith("authProvider.")) {
      return "; SASL needs --zookeeper-jaas-file, and custom providers are not supported";
    }
    return key.equals("dataDir") || key.equals("dataLogDir")
        ? "; 'quorate restore --from-zookeeper' imports the data"
        : "";
  }
}
