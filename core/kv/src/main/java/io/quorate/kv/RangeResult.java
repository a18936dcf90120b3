package io.quorate.kv;

/// The result of a range request.
public sealed interface RangeResult permits KvResponse.Range, KvError {}
