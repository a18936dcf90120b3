package io.quorate.client;

/// The result of a deletion.
///
/// @param revision the keyspace's revision after it; unchanged if there was nothing to delete
/// @param count how many keys it removed
public record Deleted(long revision, long count) {}
