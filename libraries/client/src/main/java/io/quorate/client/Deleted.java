package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The result of a deletion.
///
/// @param revision the keyspace's revision after it; unchanged if there was nothing to delete
/// @param count how many keys it removed
@API(status = STABLE)
public record Deleted(long revision, long count) {}
