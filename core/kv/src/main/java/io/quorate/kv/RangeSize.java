package io.quorate.kv;

/// The size of a range of keys.
///
/// @param keys their number
/// @param valueBytes the total length of their values
public record RangeSize(long keys, long valueBytes) {}
