package io.quorate.kv;

/// The result of a command.
public sealed interface KvResult permits KvResponse, KvError, Conflict {}
