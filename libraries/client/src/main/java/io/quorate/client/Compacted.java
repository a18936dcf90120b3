package io.quorate.client;

/// The result of a compaction.
///
/// @param revision the keyspace's latest revision
/// @param compactRevision the oldest revision that can still be read
public record Compacted(long revision, long compactRevision) {}
