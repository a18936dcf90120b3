package io.quorate.server.keyspace.lease;

/// How long a lease will live.
///
/// @param ttl its time to live after a renewal, in seconds; 0 if it does not exist
/// @param rest how long it lives if it is not renewed again, in milliseconds
public record LeaseTime(long id, long ttl, long rest) {}
