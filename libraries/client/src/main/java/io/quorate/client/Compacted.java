package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The result of a compaction.
///
/// @param revision the keyspace's latest revision
/// @param compactRevision the oldest revision that can still be read
@API(status = STABLE)
public record Compacted(long revision, long compactRevision) {}
