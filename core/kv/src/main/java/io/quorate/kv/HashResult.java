package io.quorate.kv;

/// The result of a request for the hash of the store.
public sealed interface HashResult permits KvHash, KvError {}
