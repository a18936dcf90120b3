package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The result of a put.
///
/// @param revision the keyspace's revision that the put made; the key's `modRevision`
@API(status = STABLE)
public record Written(long revision) {}
