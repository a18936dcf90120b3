package io.quorate.kv;

/// The result of a read-only txn.
public sealed interface TxnResult permits KvResponse.Txn, KvError {}
