package io.quorate.wal;

/// The segments of the log.
///
/// @param identity of the log
/// @param segmentBytes the length of new segments; the first one may be shorter
/// @param first the number of the oldest segment that is needed
/// @param last the number of the newest segment; nothing is written to a segment before the
///   manifest names it
/// @param durable the log was durable at least up to here when this was written
record Manifest(Identity identity, int segmentBytes, long first, long last, Position durable) {}
