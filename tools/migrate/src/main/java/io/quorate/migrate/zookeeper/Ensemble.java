package io.quorate.migrate.zookeeper;

import io.quorate.client.Endpoint;
import java.util.List;
import java.util.Optional;

/// One side of a migration.
///
/// @param servers with their TLS settings
/// @param login empty without SASL
public record Ensemble(List<Endpoint> servers, Optional<JaasLogin> login) {
  public Ensemble {
    servers = List.copyOf(servers);
  }
}
