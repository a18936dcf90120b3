package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.Retention;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.apiguardian.api.API;

/// A keyspace with its [KeyspaceOptions]. If it has neither kind of retention, the auto-compaction
/// flags of the servers decide.
///
/// @param replicas the wanted number; 0 for a replica on every member
/// @param retention the period whose revisions are kept
/// @param retainedRevisions the number of revisions that are kept; 0 if auto-compaction is off
/// @param requestsPerSecond 0 for no limit
/// @param bytesPerSecond 0 for no limit
@API(status = STABLE)
public record KeyspaceDetails(
    Keyspace keyspace,
    int replicas,
    Optional<Duration> retention,
    OptionalLong retainedRevisions,
    long requestsPerSecond,
    long bytesPerSecond) {
  static KeyspaceDetails of(KeyspaceInfo info) {
    Retention rule = info.getRetention();
    return new KeyspaceDetails(
        Keyspace.of(info),
        info.getReplicas(),
        rule.hasPeriodMillis()
            ? Optional.of(Duration.ofMillis(rule.getPeriodMillis()))
            : Optional.empty(),
        rule.hasRevisions() ? OptionalLong.of(rule.getRevisions()) : OptionalLong.empty(),
        info.getRequestsPerSecond(),
        info.getBytesPerSecond());
  }
}
