package io.quorate.kv;

/// One change in the history of a store, as a backup has it.
///
/// @param sub the position of this change among those of its revision, from 0
public record HistoryEntry(KeyValue kv, int sub) {}
