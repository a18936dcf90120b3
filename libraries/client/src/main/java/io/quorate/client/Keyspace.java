package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.KeyspaceInfo;
import org.apiguardian.api.API;

/// A keyspace of a cluster.
///
/// @param group the number of its group
/// @param engine the protocol of its group
/// @param quotaBytes the size in bytes from which on only deletions are accepted; -1 for no limit
/// @param bytesInUse the size of all versions of its keys, as far as the node that was asked knows;
///   -1 if that node has no replica and no report of one
@API(status = STABLE)
public record Keyspace(
    String name, long group, KeyspaceEngine engine, long quotaBytes, long bytesInUse) {
  static Keyspace of(KeyspaceInfo info) {
    return new Keyspace(
        info.getName(),
        info.getGroup(),
        KeyspaceEngine.of(info.getEngine()),
        info.getQuotaBytes(),
        info.getBytesInUse());
  }
}
