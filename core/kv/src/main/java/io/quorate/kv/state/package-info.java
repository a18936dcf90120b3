/// The whole store, with its views and snapshots. A single thread applies the commands of a log to
/// a [io.quorate.kv.state.KvStore] in order. Other threads read, hash and save an immutable
/// [io.quorate.kv.state.KvView], and estimate the cost of requests with it.
package io.quorate.kv.state;
