package io.quorate.backup;

/// A keyspace that a backup of a whole cluster has besides that of etcd's clients.
///
/// @param engine the name of its consensus protocol
/// @param quotaBytes -1 for no limit
public record FurtherKeyspace(String name, String engine, long quotaBytes) {}
