package io.quorate.migrate.zookeeper;

import io.quorate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// One side of a migration.
///
/// @param servers with their TLS settings
/// @param login empty without SASL
/// @param timeout of the session, and of each request
public record Ensemble(
    List<Endpoint> servers, Chroot chroot, Optional<JaasLogin> login, Duration timeout) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public Ensemble {
    servers = List.copyOf(servers);
  }

  public Ensemble(List<Endpoint> servers, Chroot chroot, Optional<JaasLogin> login) {
    this(servers, chroot, login, TIMEOUT);
  }
}
