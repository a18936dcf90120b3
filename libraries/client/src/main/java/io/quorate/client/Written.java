package io.quorate.client;

/// The result of a put.
///
/// @param revision the keyspace's revision that the put made; the key's `modRevision`
public record Written(long revision) {}
