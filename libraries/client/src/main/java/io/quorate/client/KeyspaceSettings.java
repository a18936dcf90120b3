package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.CreateKeyspaceRequest;
import java.util.Optional;
import org.apiguardian.api.API;

/// The engine and the first quota of a new keyspace. [KeyspaceOptions] has what can be changed
/// later.
///
/// @param engine the protocol of its group; empty for the one that the servers were started with
/// @param quotaBytes the size in bytes from which on only deletions are accepted; 0 for the default
///   of 2 GiB, less for no limit
@API(status = STABLE)
public record KeyspaceSettings(Optional<KeyspaceEngine> engine, long quotaBytes) {
  public static final KeyspaceSettings DEFAULT = new KeyspaceSettings(Optional.empty(), 0);

  public KeyspaceSettings withEngine(KeyspaceEngine chosen) {
    return new KeyspaceSettings(Optional.of(chosen), quotaBytes);
  }

  public KeyspaceSettings withQuotaBytes(long bytes) {
    return new KeyspaceSettings(engine, bytes);
  }

  CreateKeyspaceRequest request(String name) {
    CreateKeyspaceRequest.Builder request =
        CreateKeyspaceRequest.newBuilder().setName(name).setQuotaBytes(quotaBytes);
    engine.ifPresent(chosen -> request.setEngine(chosen.message()));
    return request.build();
  }
}
