package io.quorate.spring;

import io.quorate.client.ClientTls;
import io.quorate.client.Credentials;
import io.quorate.client.Endpoint;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsFileException;
import io.quorate.net.tls.TlsOptions.Trust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/// The properties `quorate.*`. The file `spring-configuration-metadata.json` describes them.
@ConfigurationProperties(prefix = "quorate", ignoreUnknownFields = false)
record QuorateProperties(
    @DefaultValue("localhost:2379") List<String> endpoints,
    @DefaultValue("5s") Duration timeout,
    @Nullable String keyspace,
    @Nullable String user,
    @Nullable String password,
    @DefaultValue("false") boolean allInterceptors,
    @DefaultValue TlsFiles tls,
    @DefaultValue Locks locks,
    @DefaultValue Leader leader,
    @DefaultValue Jta transactions) {
  QuorateProperties {
    require(!endpoints.isEmpty(), "endpoints", endpoints, "name at least one node");
    require(timeout.compareTo(Duration.ZERO) > 0, "timeout", timeout, "it must be positive");
    require(keyspace == null || !keyspace.isBlank(), "keyspace", keyspace, "it is empty");
    require(user == null || !user.isEmpty(), "user", user, "it is empty");
    require(
        (user == null) == (password == null),
        "user",
        user,
        "set it together with quorate.password");
  }

  record TlsFiles(@Nullable String caFile, @Nullable String certFile, @Nullable String keyFile) {
    TlsFiles {
      require(
          (certFile == null) == (keyFile == null),
          "tls.cert-file",
          certFile,
          "set it together with quorate.tls.key-file");
    }
  }

  record Locks(@DefaultValue("locks/") String prefix, @DefaultValue("10s") Duration ttl) {
    Locks {
      requireSecond("locks.ttl", ttl);
    }
  }

  record Leader(
      @Nullable String role,
      @Nullable String id,
      @DefaultValue("leaders/") String prefix,
      @DefaultValue("10s") Duration ttl) {
    Leader {
      require(role == null || !role.isBlank(), "leader.role", role, "it is empty");
      requireSecond("leader.ttl", ttl);
    }
  }

  record Jta(
      @DefaultValue("true") boolean enabled,
      @Nullable String application,
      @DefaultValue("dataSource") String dataSourceName,
      @DefaultValue("jms") String brokerName,
      @DefaultValue("60s") Duration timeout,
      @DefaultValue("20s") Duration commitTimeout,
      @DefaultValue("10s") Duration takeover,
      @DefaultValue("1h") Duration retention,
      @DefaultValue("32") int connections,
      @DefaultValue("true") boolean awaitDatabases,
      @DefaultValue("true") boolean checkResources) {
    Jta {
      requireSecond("transactions.timeout", timeout);
      requireSecond("transactions.commit-timeout", commitTimeout);
      requireSecond("transactions.takeover", takeover);
      requireSecond("transactions.retention", retention);
      require(connections > 0, "transactions.connections", connections, "it must be positive");
    }
  }

  /// A number without a unit means milliseconds, which is hardly ever what its author wants.
  private static void requireSecond(String name, Duration value) {
    require(
        value.toSeconds() >= 1,
        name,
        value,
        "it must be at least a second; write 10s for 10 seconds");
  }

  private static void require(boolean isValid, String name, @Nullable Object value, String reason) {
    if (!isValid) {
      throw invalid(name, value, reason);
    }
  }

  /// An exception for which Spring Boot reports where the property was set.
  static RuntimeException invalid(String name, @Nullable Object value, @Nullable String reason) {
    return new InvalidConfigurationPropertyValueException("quorate." + name, value, reason);
  }

  /// Reads the TLS files.
  QuorateConnectionDetails connectionDetails() {
    Optional<Tls> files = loadTls();
    Optional<Credentials> login =
        user == null || password == null
            ? Optional.empty()
            : Optional.of(new Credentials(user, password));
    List<Endpoint> nodes =
        endpoints.stream()
            .map(QuorateProperties::parse)
            .map(node -> files.map(node::withTls).orElse(node))
            .map(node -> login.map(node::withCredentials).orElse(node))
            .toList();
    return () -> nodes;
  }

  private static Endpoint parse(String text) {
    try {
      return Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid("endpoints", text, e.getMessage());
    }
  }

  private Optional<Tls> loadTls() {
    Optional<Path> authorities = Optional.ofNullable(tls.caFile()).map(Path::of);
    Optional<KeyPairFiles> own =
        tls.certFile() == null || tls.keyFile() == null
            ? Optional.empty()
            : Optional.of(new KeyPairFiles(Path.of(tls.certFile()), Path.of(tls.keyFile())));
    if (authorities.isEmpty() && own.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(ClientTls.load(authorities, own, Trust.VERIFIED));
    } catch (TlsFileException e) {
      throw invalid("tls", tls, e.getMessage());
    }
  }

  /// Without the password.
  @Override
  public String toString() {
    return "properties for " + endpoints;
  }
}
