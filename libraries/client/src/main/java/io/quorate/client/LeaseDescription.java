package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.LeaseTimeToLiveResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The status of a lease.
///
/// @param granted how long it lasts without a renewal
/// @param remaining absent if the lease has ended
@API(status = STABLE)
public record LeaseDescription(
    long id, Duration granted, Optional<Duration> remaining, List<Bytes> keys) {
  public LeaseDescription {
    keys = List.copyOf(keys);
  }

  static LeaseDescription of(LeaseTimeToLiveResponse response) {
    return new LeaseDescription(
        response.getID(),
        Duration.ofSeconds(response.getGrantedTTL()),
        Optional.of(Duration.ofSeconds(response.getTTL())).filter(rest -> !rest.isNegative()),
        response.getKeysList().stream().map(ProtoBytes::bytes).toList());
  }
}
