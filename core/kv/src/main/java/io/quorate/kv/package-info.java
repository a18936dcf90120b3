/// etcd's key-value model as a state machine that applies encoded commands and returns results.
///
/// [io.quorate.kv.state.KvStore] is the entry point. A single thread applies the commands of a log
/// to it in order. [io.quorate.kv.state.KvView] is an immutable view that other threads read, hash
/// and write to a snapshot. Before a request gets into the log, [io.quorate.kv.plan.RequestCheck]
/// checks and [io.quorate.kv.format.KvCodec] encodes it.
///
/// This package has the commands and results. Each of the packages `format`, `range`, `plan`,
/// `execute` and `state` uses only those before it.
///
/// Invariants: the same commands in the same order result in the same state, results and hashes on
/// every machine; a command that fails changes nothing; the revision never decreases; a view never
/// changes.
///
/// This package has no clocks, threads, locks, files, sockets, randomness, logging, protobuf or
/// gRPC. The server maps these records to etcd's messages, and [io.quorate.kv.KvError] to codes and
/// texts.
package io.quorate.kv;
