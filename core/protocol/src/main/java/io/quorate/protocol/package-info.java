/// The contract between a protocol and its runtime.
///
/// A protocol is a state machine that steps: [io.quorate.protocol.Input]s in,
/// [io.quorate.protocol.Effect]s out ([io.quorate.protocol.Engine#step]). It has no clock, thread,
/// lock, socket, file, logger or random source; all of that arrives as input. If a message must not
/// leave before a write is durable, it is part of that write
/// ([io.quorate.protocol.Effect.Persist#then]).
///
/// This package holds the types that all protocols share. Each protocol has its own package, which
/// follows its paper and does not depend on the others. The package `leadership` holds what leaders
/// and followers of Raft and Multi-Paxos do alike.
package io.quorate.protocol;
