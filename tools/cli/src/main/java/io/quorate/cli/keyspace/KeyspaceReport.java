package io.quorate.cli.keyspace;

import io.quorate.client.Keyspace;

/// A keyspace, for output.
///
/// @param group the number of the group that holds it
/// @param engine the replication protocol of the group
/// @param quotaBytes the size limit, -1 for none
record KeyspaceReport(String name, long group, String engine, long quotaBytes, long bytesInUse) {
  static KeyspaceReport of(Keyspace keyspace) {
    return new KeyspaceReport(
        keyspace.name(),
        keyspace.group(),
        keyspace.engine().word(),
        keyspace.quotaBytes(),
        keyspace.bytesInUse());
  }

  String quota() {
    return quotaBytes < 0 ? "none" : "%,d".formatted(quotaBytes);
  }
}
